"""Spot markets that anyone opens and closes (docs/trading/markets.md)."""
