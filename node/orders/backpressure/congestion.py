"""What congestion windows have in common: the places that are taken, and how a window grows.

No constant says how much work the network can spare, so a window follows the queueing delay, as in
LEDBAT (RFC 6817): unpaid work uses idle capacity, and yields when envelopes begin to wait. A node
counts only what it has taken itself, because it hears late of what others take in a flood.
"""

from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator
from typing import Final, Generic, TypeVar

TARGET_MS: Final = 500  # of queueing delay; with less a window grows, and with more it shrinks
HELD_MS_MAX: Final = 5_000  # then an envelope frees its place: it may never be executed
RETRY_S: Final = 1

Place = TypeVar("Place")


class Places(Generic[Place]):
    """The places of envelopes under way. `on_free` is called with each one that becomes free."""

    def __init__(self, now_ms: Callable[[], int], on_free: Callable[[Place], None]) -> None:
        self._now_ms = now_ms
        self._on_free = on_free
        self._taken: OrderedDict[bytes, tuple[Place, int]] = OrderedDict()  # oldest first

    def __len__(self) -> int:
        return len(self._taken)

    def __contains__(self, envelope_id: bytes) -> bool:
        return envelope_id in self._taken

    def add(self, envelope_id: bytes, place: Place) -> None:
        """Record the place of an envelope that has none yet."""
        self._taken[envelope_id] = place, self._now_ms()

    def expire(self) -> None:
        """Free the places that have been held for too long."""
        limit_ms = self._now_ms() - HELD_MS_MAX
        while self._taken:
            envelope_id, (place, since_ms) = next(iter(self._taken.items()))
            if since_ms >= limit_ms:
                break
            del self._taken[envelope_id]
            self._on_free(place)

    def executed(
        self, batch: Iterable[bytes], least_wait_ms: float
    ) -> Iterator[tuple[Place, float]]:
        """Free the places of a block's envelopes, and yield each with its growth, from -1 to 1."""
        now_ms = self._now_ms()
        for envelope_id in filter(self._taken.__contains__, batch):
            place, since_ms = self._taken.pop(envelope_id)
            self._on_free(place)
            delay_ms = now_ms - since_ms - least_wait_ms
            yield place, 1 - min(max(delay_ms / TARGET_MS, 0), 2)
