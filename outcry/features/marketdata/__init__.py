"""Public market data in decimals, for aggregators and charts."""
