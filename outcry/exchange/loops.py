"""Loops with a bound: a block that would never end fails instead, on all nodes at the same step.

    for _ in steps(len(orders) + 1, "cancelling all orders"):
        if not orders:
            break
        ...

The bound is the most steps that the loop can take if it makes progress. So it touches no block
that ends without it.
"""

from collections.abc import Iterator

from outcry.exchange.types.faults import StateCorrupt


def steps(most: int, work: str) -> Iterator[int]:
    """Count up to `most` steps of a loop that has to end by itself before that.

    Errors: `StateCorrupt`, which names the `work`, if the loop asks for one more.
    """
    yield from range(most)
    raise endless(most, work)


def endless(most: int, work: str) -> StateCorrupt:
    """The failure of a loop that has not ended within its bound."""
    return StateCorrupt(f"{work} has not ended after {most} steps")
