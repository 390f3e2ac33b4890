"""A node's part in funds: their routes, and the monitor."""
