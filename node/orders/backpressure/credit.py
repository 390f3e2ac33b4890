"""A congestion window for the envelopes that a node takes from its clients on credit."""

from collections import Counter
from collections.abc import Callable, Iterable
from typing import Final

from outcry.node.faults import NetworkBusy
from outcry.node.orders.backpressure.congestion import RETRY_S, TARGET_MS, Places

INITIAL_ITEMS: Final = 8
WINDOW_ITEMS_MIN: Final = 2  # so that credit never ends altogether
FIRST_CREDIT_FACTOR: Final = 2  # the window is so much larger for an owner's first short seal


class CreditWindow:
    """The envelopes that are under way on credit."""

    def __init__(self, now_ms: Callable[[], int]) -> None:
        self._size = float(INITIAL_ITEMS)
        self._places = Places(now_ms, self._free)
        self._by_owner: Counter[bytes] = Counter()

    def take(self, envelope_id: bytes, owner: bytes, *, is_first: bool) -> None:
        """Give an envelope a place. Against an owner without one, each other owner counts once.

        Errors: `NetworkBusy`. After E117 the SDKs would send a cancellation again without its seal.
        """
        if envelope_id in self._places:
            return
        self._places.expire()
        taken = len(self._places) if owner in self._by_owner else len(self._by_owner)
        if taken >= self._size * (FIRST_CREDIT_FACTOR if is_first else 1):
            raise NetworkBusy(TARGET_MS, RETRY_S)
        self._places.add(envelope_id, owner)
        self._by_owner[owner] += 1

    def executed(self, batch: Iterable[bytes], least_wait_ms: float) -> None:
        """Free the places of a block's envelopes; each changes the size by one at the most.

        The window grows only to twice what is in use, because more has not been tried.
        """
        size_max = max(self._size, INITIAL_ITEMS, 2 * len(self._places))
        change = sum(growth for _, growth in self._places.executed(batch, least_wait_ms))
        self._size = min(max(self._size + change, WINDOW_ITEMS_MIN), size_max)

    def _free(self, owner: bytes) -> None:
        if left := self._by_owner.pop(owner) - 1:
            self._by_owner[owner] = left
