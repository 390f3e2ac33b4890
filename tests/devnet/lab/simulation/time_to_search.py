"""How long the tests look for seeds, Twins scenarios and crash points that fail.

`OUTCRY_LONG_MINUTES` says how many minutes of one core all searches take together.
"""

import os
import time
from collections.abc import Iterator
from itertools import count

from tests.sizes import sized

LONG_MINUTES = sized(0.5, 18)
SEARCHES = 7  # seeds of two kinds of node, Twins of three sizes, crash points, all features


def seconds_of_a_search() -> float:
    """The share of one search."""
    return 60 * float(os.environ.get("OUTCRY_LONG_MINUTES", LONG_MINUTES)) / SEARCHES


def turns() -> Iterator[int]:
    """0, 1, 2... until the time of one search is over; at least one."""
    deadline = time.monotonic() + seconds_of_a_search()
    for turn in count():
        yield turn
        if time.monotonic() > deadline:
            return
