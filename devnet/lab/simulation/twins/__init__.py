"""Twins: Byzantine scenarios in which two replicas have one key."""
