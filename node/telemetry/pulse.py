"""Detects when the chain has stalled.

    pulse = Pulse(lambda: replica.height, idle_interval_ms)
    nursery.start_soon(pulse.run)
    pulse.stalled_s        # 0 while blocks come

It goes by when a block became final here, not by the block's own time: clocks may differ, and old
blocks come quickly to a node that catches up.
"""

import time
from collections.abc import Callable
from typing import Final

from outcry.primitives.runtime.ticks import next_tick

STALLED_S_MIN: Final = 30.0  # as the alert OutcryNoCommits: no leader is waited for longer
IDLE_INTERVALS_MAX: Final = 10  # without anything to order, blocks come once in such an interval
LOOK_INTERVAL_S: Final = 1.0
_MS_PER_S: Final = 1_000


class Pulse:
    """Polls a node's height, and measures how long it has been the same."""

    def __init__(
        self,
        height: Callable[[], int],
        idle_interval_ms: int,
        *,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._height = height
        self._patience_s = max(STALLED_S_MIN, IDLE_INTERVALS_MAX * idle_interval_ms / _MS_PER_S)
        self._clock = clock
        self._seen = height()
        self._since_s = clock()

    async def run(self) -> None:
        """Look now and then, until cancelled."""
        while True:
            self.look()
            await next_tick(LOOK_INTERVAL_S)

    def look(self) -> None:
        """Note whether a block has come."""
        height = self._height()
        if height != self._seen:
            self._seen, self._since_s = height, self._clock()

    @property
    def stalled_s(self) -> int:
        """For how long no block has come, if that is longer than usual; otherwise 0."""
        self.look()
        waited_s = self._clock() - self._since_s
        return int(waited_s) if waited_s > self._patience_s else 0
