"""Benchmarks of outcome markets."""
