"""Faults that released versions of the protocol keep for ever: a history that meets one ends."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from outcry.exchange.orders.percentage_of_volume import Share

FIXED_VERSION = 6
NEGATIVE_CHILD = "a percentage-of-volume order is allowed a negative size"
IDLE_COST = "idle orders cost every price update"


@contextmanager
def negative_sizes() -> Iterator[list[int]]:
    """Collect the negative sizes that percentage-of-volume orders are allowed."""
    allow, found = Share.allow, list[int]()

    def watched(share: Share, volume: int) -> int:
        if (lots := allow(share, volume)) < 0:
            found.append(lots)
        return lots

    with patch.object(Share, "allow", watched):
        yield found


def known_fault(version: int, check: str, negative: list[int]) -> str:
    """The fault that a block of this version has met, if any; `check` is the one that failed."""
    if version >= FIXED_VERSION:
        return ""
    return NEGATIVE_CHILD if negative else IDLE_COST if check == "proportion" else ""
