"""A pace that follows the load: quick blocks while the node has time, large ones while it has none.

    with pace.measuring():                      # in the task that carries the replica
        replica.slow_down(pace.pause_ms())

A block costs each validator as much as ten orders, however few it has: signatures, the
journal, messages and their threads. If the event loop is short of time, quicker blocks only take it
from the orders, which then wait longer. So the node adds a pause between two blocks, which grows
with the share of its time that the loop is busy. Time in which other processes have the processor
counts as busy, and time in which messages travel does not: distance slows nothing further.

If the loop has a core of its own, a pause frees only the time of its own blocks, and a short one
does that. If it shares the core, the blocks of all who share it compete with the orders.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import thread_time

import trio

PAUSE_MS_MAX = 200  # far below the patience with a leader
OWN_CORE_PAUSE_MS_MAX = 10  # for a loop that has a core whenever it has work
OWN_CORE_PERCENT_MIN = 75  # of its busy time; a loop that runs so much has a core of its own
SHARED_CORE_PERCENT_MAX = 35  # one that runs so little may make the longest pause
BUSY_PERCENT_MIN = 40  # of its time; a loop that is less busy makes no pause
BUSY_PERCENT_MAX = 80  # one that is so busy makes the longest
OCCUPIED_PERCENT_MIN = 40  # of its time; a loop that runs so much keeps blocks in pairs
SAMPLE_S = 0.1  # the share is measured over so long, or longer
HALF_LIFE_S = 0.5  # what was measured so long ago counts half


class Pace(trio.abc.Instrument):
    """A meter of the event loop's load, and the pause that follows from it."""

    def __init__(self, processor_s: Callable[[], float] = thread_time) -> None:
        self._processor_s = processor_s
        self.busy_share = self._running_share = self._ran_s = 0.0
        self._since_s = self._resting_since_s = self._rested_s = 0.0

    @contextmanager
    def measuring(self) -> Iterator[None]:
        """Watch the event loop until the block ends."""
        self._since_s, self._ran_s = trio.current_time(), self._processor_s()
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
        self._sample()
        strain = _between(100 * self.busy_share, BUSY_PERCENT_MIN, BUSY_PERCENT_MAX)
        pause_ms = round(PAUSE_MS_MAX * strain)
        if not pause_ms:
            return 0
        running_percent = 100 * self._running_share / self.busy_share
        own = _between(running_percent, SHARED_CORE_PERCENT_MAX, OWN_CORE_PERCENT_MIN)
        factor: float = (OWN_CORE_PAUSE_MS_MAX / PAUSE_MS_MAX) ** own
        return round(pause_ms * factor)

    @property
    def is_occupied(self) -> bool:
        """Whether the loop's own work, and not waiting, takes much of its time."""
        return 100 * self._running_share >= OCCUPIED_PERCENT_MIN

    def _sample(self) -> None:
        """Update the shares of its time in which the loop has work, and in which it runs."""
        now_s = trio.current_time()
        span_s = now_s - self._since_s
        if span_s < SAMPLE_S:
            return
        weight, ran_s = 1 - 0.5 ** (span_s / HALF_LIFE_S), self._processor_s()
        self.busy_share += weight * (1 - self._rested_s / span_s - self.busy_share)
        self._running_share += weight * ((ran_s - self._ran_s) / span_s - self._running_share)
        self._since_s, self._rested_s, self._ran_s = now_s, 0.0, ran_s


def _between(value: float, low: float, high: float) -> float:
    """Where `value` is on the way from `low` to `high`, from 0 to 1."""
    return min(1.0, max(0.0, (value - low) / (high - low)))
