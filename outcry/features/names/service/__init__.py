"""A node's part in names: it answers queries about them."""
