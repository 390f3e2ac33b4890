"""Putting a vault on a chain, and checking one that is there."""
