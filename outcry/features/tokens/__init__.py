"""Tokens and perpetual markets that operators add to a network (docs/operations/tokens.md)."""
