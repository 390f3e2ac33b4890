"""Workloads, peers and recorders that the benchmarks share."""
