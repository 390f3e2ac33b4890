"""Benchmarks of the work meter. Source: docs/internals/work.md."""
