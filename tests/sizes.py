"""Searches and properties have a small size, which CI runs, and a full one for `make fuzz`."""

import os
from random import Random

from tests.seeding.seed import SEED


def sized(small, full):
    """The seeds, steps or examples for this run."""
    return full if os.environ.get("OUTCRY_TEST_FULL") else small


def sample(cases, count):
    """Some cases of a search, which the seed selects. `make fuzz` gets all."""
    cases = list(cases)
    chosen = Random(SEED).sample(range(len(cases)), min(count, len(cases)))
    return sized([cases[number] for number in sorted(chosen)], cases)
