"""Confirms the terms that a signature depends on, and that only nodes can tell."""
