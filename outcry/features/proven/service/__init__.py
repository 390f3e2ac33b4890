"""A node's part in proven markets: routes, channels, history, and the validators' duties."""
