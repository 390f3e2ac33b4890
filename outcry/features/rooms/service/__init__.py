"""A node's part in community rooms: it indexes and lists them, and opens them in its chat."""
