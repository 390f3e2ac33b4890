"""How long the tests look for seeds, Twins scenarios and crash points that fail.

CI gives each search a fixed number of turns, so its result does not depend on the machine's load.
`OUTCRY_LONG_MINUTES` gives all searches together so many minutes of one core instead.
"""

import os
import time
from collections.abc import Iterator
from itertools import count

from tests.sizes import sized

FUZZ_MINUTES = 18
SEARCHES = 7  # seeds of two kinds of node, Twins of three sizes, crash points, all features


def turns(fixed: int) -> Iterator[int]:
    """0, 1, 2...: `fixed` numbers, or as many as the minutes allow and at least one."""
    minutes = os.environ.get("OUTCRY_LONG_MINUTES", sized(None, FUZZ_MINUTES))
    if minutes is None:
        yield from range(fixed)
        return
    deadline = time.monotonic() + 60 * float(minutes) / SEARCHES
    for turn in count():
        yield turn
        if time.monotonic() > deadline:
            return


def new_seeds(fixed: int, first: int) -> Iterator[int]:
    """A seed for each turn. `OUTCRY_LONG_FIRST_SEED` replaces `first`, to share a search."""
    first = int(os.environ.get("OUTCRY_LONG_FIRST_SEED", first))
    return (first + turn for turn in turns(fixed))
