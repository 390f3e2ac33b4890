"""A node's part in paid services."""
