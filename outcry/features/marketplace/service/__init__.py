"""A node's part in the marketplace: its catalog, its routes, and the opening of reviews."""
