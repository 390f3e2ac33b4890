"""Counters that keep no zeros, so that their size follows from what they count."""

from collections import Counter
from typing import TypeVar

K = TypeVar("K")


def count(counter: Counter[K], key: K, by: int) -> None:
    """Add to a count, and forget it at 0."""
    counter[key] += by
    if not counter[key]:
        del counter[key]
