"""Benchmarks of swaps with other chains."""
