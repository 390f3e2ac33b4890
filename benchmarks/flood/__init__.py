"""What the work meter gives under a flood, and what it costs: `python -m benchmarks.flood`."""
