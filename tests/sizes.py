"""Searches and properties have a small size, which CI runs, and a full one for `make fuzz`."""

import os


def sized(small, full):
    """The number of seeds, steps or examples for this run. It never selects a scenario."""
    return full if os.environ.get("OUTCRY_TEST_FULL") else small
