"""The history of orders, trades and accounts."""
