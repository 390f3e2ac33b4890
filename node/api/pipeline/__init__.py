"""Envelopes that streams send without waiting for answers, and their outcomes."""
