"""Proven markets: the validators operate a proven state; see docs/internals/proven.md."""
