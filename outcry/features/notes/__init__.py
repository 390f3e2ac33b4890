"""Private payments with the notes of a shielded pool (docs/trading/private-payments.md)."""
