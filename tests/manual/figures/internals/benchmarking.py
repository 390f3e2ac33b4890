"""Limits in docs/internals/benchmarking.md."""

from benchmarks.orders.scenarios import SCENARIOS

FIGURES = [f"at most {SCENARIOS['makers-sdk'].window:,} calls under way"]
