"""A congestion window for each owner, for envelopes that its money covers but no fee has paid for.

In a small network, a rich owner's refill can be more than the validators can do. So such work
yields to the queueing delay, like that of `node.orders.credit`, but takes no places from others.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from itertools import takewhile
from typing import Final, NamedTuple

from outcry.node.faults import ShareWaits
from outcry.node.orders.credit import HELD_MS_MAX, RETRY_S, TARGET_MS, growth

INITIAL_ACTIONS: Final = 128
WINDOW_ACTIONS_MIN: Final = 64
OWNERS_ITEMS_MAX: Final = 10_000  # of more, the one that has been silent the longest begins anew


@dataclass(slots=True)
class _Window:
    size: float
    actions: int = 0
    envelopes: int = 0
    peak_actions: int = 0


class _Place(NamedTuple):
    window: _Window
    actions: int
    since_ms: int


class OwnerWindows:
    """The covered envelopes that this node has taken. Its `own_account` has no window."""

    def __init__(self, now_ms: Callable[[], int], own_account: bytes = b"") -> None:
        self._now_ms = now_ms
        self._own_account = own_account
        self._windows: dict[bytes, _Window] = {}  # by owner, least recently used first
        self._places: dict[bytes, _Place] = {}  # by envelope, oldest first

    def take(self, envelope: bytes, owner: bytes, actions: int, extra: int) -> None:
        """Count an envelope. The owner may have `extra` ones of this size beyond its window.

        Errors: `ShareWaits`.
        """
        now_ms, places = self._now_ms(), self._places
        if owner == self._own_account or envelope in places:
            return
        for old in list(takewhile(lambda one: places[one].since_ms < now_ms - HELD_MS_MAX, places)):
            self._free(old)
        window = self._window_of(owner)
        if window.actions >= window.size + extra * actions:
            raise ShareWaits(TARGET_MS, RETRY_S, window.envelopes)
        places[envelope] = _Place(window, actions, now_ms)
        window.actions += actions
        window.envelopes += 1
        window.peak_actions = max(window.peak_actions, window.actions)

    def executed(self, batch: Iterable[bytes], least_wait_ms: float) -> None:
        """Free the places of a block's envelopes. A window grows only to twice its peak use."""
        now_ms = self._now_ms()
        for window, actions, since_ms in map(self._free, self._places.keys() & batch):
            size = window.size + actions * growth(now_ms - since_ms - least_wait_ms)
            size_max = max(INITIAL_ACTIONS, 2 * window.peak_actions)
            window.size = min(max(size, WINDOW_ACTIONS_MIN), size_max)

    def _window_of(self, owner: bytes) -> _Window:
        window = self._windows[owner] = self._windows.pop(owner, _Window(INITIAL_ACTIONS))
        if len(self._windows) > OWNERS_ITEMS_MAX:
            del self._windows[next(iter(self._windows))]
        return window

    def _free(self, envelope: bytes) -> _Place:
        place = self._places.pop(envelope)
        place.window.actions -= place.actions
        place.window.envelopes -= 1
        return place
