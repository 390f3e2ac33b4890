"""The commands for swaps with other chains, and for solvers."""
