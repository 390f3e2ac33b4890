"""Block execution: runs committed blocks through the exchange and records them in the index."""
