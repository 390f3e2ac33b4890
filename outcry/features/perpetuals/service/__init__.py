"""A node's part in perpetual futures: routes, channels, history, and the oracle's sources."""
