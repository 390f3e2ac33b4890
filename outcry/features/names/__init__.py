"""Unique names for the owners of accounts (docs/trading/accounts.md)."""
