"""The commands for proven states, and the trusted setup for them and for the shielded pool."""
