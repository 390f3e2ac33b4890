"""A node's part in mottos."""
