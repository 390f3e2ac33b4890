"""Signing, sealing and submitting envelopes, and learning their outcome."""
