"""The actions, events, errors and queries of liquidity pools and conversions."""
