"""A congestion window for the envelopes that a node takes from its clients on credit.

No constant says how much work the network can spare, so the window follows the queueing delay, as
in LEDBAT (RFC 6817): work on credit uses idle capacity, and yields when envelopes begin to wait.
A node counts only what it has taken itself, because it hears late of what others take in a flood.
"""

from collections.abc import Callable, Iterable
from itertools import takewhile
from typing import Final

from outcry.exchange.types.faults import Overdrawn
from outcry.exchange.work.pacing import RETRY_MS

INITIAL_ITEMS: Final = 8
WINDOW_ITEMS_MIN: Final = 2  # so that credit never ends altogether
FIRST_CREDIT_FACTOR: Final = 2  # the window is so much larger for owners who have had no credit
TARGET_MS: Final = 500  # of queueing delay; with less the window grows, and with more it shrinks
HELD_MS_MAX: Final = 5_000  # then an envelope frees its place: it may never be executed


class CreditWindow:
    """The envelopes that are under way on credit, of which there may be `size`."""

    def __init__(self, now_ms: Callable[[], int]) -> None:
        self.size = float(INITIAL_ITEMS)
        self._now_ms = now_ms
        self._taken_ms: dict[bytes, int] = {}  # by envelope, oldest first

    def take(self, envelope: bytes, *, is_first: bool) -> None:
        """Give an envelope a place. Errors: `Overdrawn` if none is free."""
        now_ms, taken_ms = self._now_ms(), self._taken_ms
        for stale in list(takewhile(lambda one: taken_ms[one] < now_ms - HELD_MS_MAX, taken_ms)):
            del taken_ms[stale]
        if len(taken_ms) >= self.size * (FIRST_CREDIT_FACTOR if is_first else 1):
            raise Overdrawn("too slow a refill for this envelope while others wait", RETRY_MS)
        taken_ms.setdefault(envelope, now_ms)

    def executed(self, batch: Iterable[bytes], least_wait_ms: float) -> None:
        """Free the places of a block's envelopes; each changes the size by one at the most.

        The window grows no further than to twice what is used, which is all that was tried.
        """
        size_max = max(self.size, INITIAL_ITEMS, 2 * len(self._taken_ms))
        size, now_ms = self.size, self._now_ms()
        for envelope in self._taken_ms.keys() & batch:
            delay_ms = now_ms - self._taken_ms.pop(envelope) - least_wait_ms
            size += 1 - min(max(delay_ms / TARGET_MS, 0), 2)
        self.size = min(max(size, WINDOW_ITEMS_MIN), size_max)
