"""Simulated validators with real storage and a real exchange."""
