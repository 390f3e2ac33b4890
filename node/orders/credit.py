"""A congestion window for the envelopes that a node takes from its clients on credit.

No constant says how much work the network can spare, so the window follows the queueing delay, as
in LEDBAT (RFC 6817): work on credit uses idle capacity, and yields when envelopes begin to wait.
A node counts only what it has taken itself, because it hears late of what others take in a flood.
"""

from collections import Counter
from collections.abc import Callable, Iterable
from itertools import takewhile
from typing import Final, NamedTuple

from outcry.node.faults import NetworkBusy

INITIAL_ITEMS: Final = 8
WINDOW_ITEMS_MIN: Final = 2  # so that credit never ends altogether
FIRST_CREDIT_FACTOR: Final = 2  # the window is so much larger for an owner's first short seal
TARGET_MS: Final = 500  # of queueing delay; with less the window grows, and with more it shrinks
HELD_MS_MAX: Final = 5_000  # then an envelope frees its place: it may never be executed
RETRY_S: Final = 1


def growth(delay_ms: float) -> float:
    """Return by how many places, from -1 to 1, a place with this delay changes its window."""
    return 1 - min(max(delay_ms / TARGET_MS, 0), 2)


class _Place(NamedTuple):
    owner: bytes
    since_ms: int


class CreditWindow:
    """The envelopes that are under way on credit.

    The node's `own_account` needs no places: it relays payments, which have their own bound.
    """

    def __init__(self, now_ms: Callable[[], int], own_account: bytes = b"") -> None:
        self._size = float(INITIAL_ITEMS)
        self._now_ms = now_ms
        self._own_account = own_account
        self._places: dict[bytes, _Place] = {}  # by envelope, oldest first
        self._by_owner: Counter[bytes] = Counter()

    def take(self, envelope: bytes, owner: bytes, *, is_first: bool) -> None:
        """Give an envelope a place. Against an owner without one, each other owner counts once.

        Errors: `NetworkBusy`. After E117 the SDKs would send a cancellation again without its seal.
        """
        now_ms, places = self._now_ms(), self._places
        if owner == self._own_account or envelope in places:
            return
        for old in list(takewhile(lambda one: places[one].since_ms < now_ms - HELD_MS_MAX, places)):
            self._free(old)
        taken = len(places if owner in self._by_owner else self._by_owner)
        if taken >= self._size * (FIRST_CREDIT_FACTOR if is_first else 1):
            raise NetworkBusy(TARGET_MS, RETRY_S)
        places[envelope] = _Place(owner, now_ms)
        self._by_owner[owner] += 1

    def executed(self, batch: Iterable[bytes], least_wait_ms: float) -> None:
        """Free the places of a block's envelopes; each changes the size by one at the most.

        The window grows only to twice what is in use, because more has not been tried.
        """
        size_max = max(self._size, INITIAL_ITEMS, 2 * len(self._places))
        size, now_ms = self._size, self._now_ms()
        for envelope in self._places.keys() & batch:
            size += growth(now_ms - self._free(envelope).since_ms - least_wait_ms)
        self._size = min(max(size, WINDOW_ITEMS_MIN), size_max)

    def _free(self, envelope: bytes) -> _Place:
        place = self._places.pop(envelope)
        if left := self._by_owner.pop(place.owner) - 1:
            self._by_owner[place.owner] = left
        return place
