"""Loans against private positions (docs/trading/loans.md)."""
