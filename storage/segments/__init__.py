"""The log of executed blocks: CAR files that are only appended to, and deleted whole."""
