"""Long tests have a small size, which CI runs, and a full one: `OUTCRY_TEST_FULL=1`."""

import os


def sized(small, full):
    """The value for this run."""
    return full if os.environ.get("OUTCRY_TEST_FULL") else small
