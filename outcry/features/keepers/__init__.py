"""Attesters as further keepers of leased files (docs/internals/elections.md)."""
