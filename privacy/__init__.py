"""Private payments: statements, their prover, and what a wallet does with notes."""
