"""A node's part in liquidity pools: routes, and the history of providers and sponsors."""
