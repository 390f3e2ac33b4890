"""Measurements that take turns, so that a change in the machine's speed affects all alike."""

from collections.abc import Callable, Sequence
from statistics import median

from benchmarks.rows import Row


def in_turns(works: Sequence[Callable[[], float]], repetitions: int) -> list[list[float]]:
    """The times of each work. A run before each one warms the caches."""
    times: list[list[float]] = [[] for _ in works]
    for _ in range(repetitions):
        for work, found in zip(works, times, strict=True):
            work()
            found.append(work())
    return times


def compared(name: str, ours: list[float], peer: str, theirs: list[float], unit: str = "µs") -> Row:
    """The row that compares the medians of two lists of times."""
    value, other = median(ours), median(theirs)
    return Row(name, value, peer, other, value / other, unit, ours)
