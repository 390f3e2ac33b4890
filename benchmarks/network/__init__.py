"""Benchmarks of the connections between nodes."""
