"""Prices from contracts on the EVM chain; see docs/feeds/chain-prices.md."""
