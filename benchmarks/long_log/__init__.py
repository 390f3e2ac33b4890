"""The memory of a node whose shielded pool has a long log."""
