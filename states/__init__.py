"""Proven states with a plain operator: its HTTP `api`, the `operator`, and the traders' side."""
