"""Loans against private positions (docs/trading/loans.md)."""

REQUIRES = ("notes", "perpetuals", "staking")
