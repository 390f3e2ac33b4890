"""A pace that follows the load: quick blocks while the node has time, large ones while it has none.

    with pace.measuring():                      # in the task that carries the replica
        replica.slow_down(pace.pause_ms())

A block costs each validator as much as ten orders, however few it has: signatures, the
journal, messages and their threads. If the event loop is short of time, quicker blocks only take it
from the orders, which then wait longer. So the node adds a pause between two blocks, which grows
with the share of its time that the loop is busy. Time in which other processes have the processor
counts as busy, and time in which messages travel does not: distance slows nothing further.
"""

from collections.abc import Iterator
from contextlib import contextmanager

import trio

PAUSE_MS_MAX = 200  # far below the patience with a leader
BUSY_PERCENT_MIN = 40  # of its time; a loop that is less busy makes no pause
BUSY_PERCENT_MAX = 80  # one that is so busy makes the longest
SAMPLE_S = 0.1  # the share is measured over so long, or longer
HALF_LIFE_S = 0.5  # what was measured so long ago counts half


class Pace(trio.abc.Instrument):
    """A meter of the event loop's load, and the pause that follows from it."""

    def __init__(self) -> None:
        self.busy_share = 0.0
        self._since_s = self._resting_since_s = self._rested_s = 0.0

    @contextmanager
    def measuring(self) -> Iterator[None]:
        """Watch the event loop until the block ends."""
        self._since_s = trio.current_time()
        trio.lowlevel.add_instrument(self)
        try:
            yield
        finally:
            trio.lowlevel.remove_instrument(self)

    def before_io_wait(self, timeout: float) -> None:
        if timeout:
            self._resting_since_s = trio.current_time()

    def after_io_wait(self, timeout: float) -> None:
        if timeout:
            self._rested_s += trio.current_time() - self._resting_since_s

    def pause_ms(self) -> int:
        """How much longer than usual to wait between two blocks, at present."""
        now_s = trio.current_time()
        span_s = now_s - self._since_s
        if span_s >= SAMPLE_S:
            change = 1 - self._rested_s / span_s - self.busy_share
            self.busy_share += change * (1 - 0.5 ** (span_s / HALF_LIFE_S))
            self._since_s, self._rested_s = now_s, 0.0
        strain = (100 * self.busy_share - BUSY_PERCENT_MIN) / (BUSY_PERCENT_MAX - BUSY_PERCENT_MIN)
        return round(PAUSE_MS_MAX * min(1.0, max(0.0, strain)))
