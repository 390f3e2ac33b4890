"""Perpetual futures and their price oracle (docs/trading/perpetuals.md)."""
