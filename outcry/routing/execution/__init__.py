"""Carries out swaps. Each step is stored before it is sent, so a restart repeats none."""
