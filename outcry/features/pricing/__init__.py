"""Service prices: one table in dollars, paid in the stake token. See docs/trading/fees.md."""
