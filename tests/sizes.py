"""Searches and properties have a small size, which CI runs, and a full one for `make fuzz`."""

import os


def sized(small, full):
    """The seeds, steps or examples for this run."""
    return full if os.environ.get("OUTCRY_TEST_FULL") else small
