"""The best split of an order over pools, without I/O."""
