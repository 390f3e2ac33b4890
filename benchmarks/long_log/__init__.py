"""The memory and the start of a node whose shielded pool has a long log."""
