"""Loans in the SDK: `viewer.loans`, `trader.loans`, and a shielded wallet's lending and
borrowing."""
