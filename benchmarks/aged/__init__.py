"""Restarts, disk writes and memory of a validator in an aged network."""
