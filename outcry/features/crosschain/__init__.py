"""Deposits from other chains and withdrawals to them, as atomic swaps with a joint key."""
