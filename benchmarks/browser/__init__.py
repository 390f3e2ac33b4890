"""Benchmarks of what runs in a browser."""
