"""Comparing prices with a reference, for previews."""
