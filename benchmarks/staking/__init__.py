"""Benchmarks of elections, checks and pay."""
