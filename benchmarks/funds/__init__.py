"""Benchmarks of funds."""
