"""Balances, and every way in which money moves: deposits, fees, transfers, withdrawals."""
