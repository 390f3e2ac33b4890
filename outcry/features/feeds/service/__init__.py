"""A node's part in feeds: their sources and reports, routes, proofs, and history."""
