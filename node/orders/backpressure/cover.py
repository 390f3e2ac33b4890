"""A congestion window for each owner, for envelopes that its money covers but no fee has paid for.

In a small network, a rich owner's refill can be more than the validators can do. So such work
yields to the queueing delay, like that of `credit`, but takes no places from others.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Final, NamedTuple

from outcry.node.faults import ShareWaits
from outcry.node.orders.backpressure.congestion import RETRY_S, TARGET_MS, Places

INITIAL_ACTIONS: Final = 128
WINDOW_ACTIONS_MIN: Final = 64
OWNERS_ITEMS_MAX: Final = 10_000  # of more, the one that has been silent the longest begins anew


@dataclass(slots=True)
class _Window:
    size: float
    actions: int = 0
    peak_actions: int = 0
    envelopes: int = 0
    extra_envelopes: int = 0


class _Place(NamedTuple):
    window: _Window
    actions: int  # none if the envelope is an extra one, beyond the window

    def take(self) -> None:
        window = self.window
        window.actions += self.actions
        window.peak_actions = max(window.peak_actions, window.actions)
        window.envelopes += 1
        window.extra_envelopes += not self.actions

    def free(self) -> None:
        window = self.window
        window.actions -= self.actions
        window.envelopes -= 1
        window.extra_envelopes -= not self.actions


class OwnerWindows:
    """The covered envelopes that this node has taken."""

    def __init__(self, now_ms: Callable[[], int]) -> None:
        self._windows: dict[bytes, _Window] = {}  # by owner, least recently used first
        self._places = Places(now_ms, _Place.free)

    def take(self, envelope_id: bytes, owner: bytes, actions: int, extra: int) -> None:
        """Count an envelope. The owner may have `extra` ones of any size beyond its window.

        Errors: `ShareWaits`.
        """
        if envelope_id in self._places:
            return
        self._places.expire()
        window = self._window_of(owner)
        is_full = window.actions >= window.size
        if is_full and window.extra_envelopes >= extra:
            raise ShareWaits(TARGET_MS, RETRY_S, window.envelopes)
        place = _Place(window, 0 if is_full else actions)
        place.take()
        self._places.add(envelope_id, place)

    def executed(self, batch: Iterable[bytes], least_wait_ms: float) -> None:
        """Free the places of a block's envelopes. A window grows only to twice its peak use."""
        for (window, actions), growth in self._places.executed(batch, least_wait_ms):
            size_max = max(INITIAL_ACTIONS, 2 * window.peak_actions)
            window.size = min(max(window.size + actions * growth, WINDOW_ACTIONS_MIN), size_max)

    def _window_of(self, owner: bytes) -> _Window:
        window = self._windows[owner] = self._windows.pop(owner, _Window(INITIAL_ACTIONS))
        if len(self._windows) > OWNERS_ITEMS_MAX:
            del self._windows[next(iter(self._windows))]
        return window
