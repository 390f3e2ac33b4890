"""A node's side of its history: the indexer that fills it."""
