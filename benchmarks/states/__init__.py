"""Benchmarks of proven states."""
