"""Averages of indexes, with one sample for each second in which the voters' price is good.

The mean is rounded up to a tick, so it is above a threshold exactly if the true mean is. If fewer
than half of a window's seconds have a sample, sampling goes on for another window.
"""

from collections.abc import Iterable
from functools import cache

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.deadlines import Deadlines
from outcry.features.perpetuals.rules.feature import UPDATE_MS
from outcry.features.perpetuals.rules.oracle import GOOD, Oracle
from outcry.primitives.codec import Unsigned


class Average(msgspec.Struct, array_like=True):
    """The `samples` of an index for a `feed`, taken from `begins_ms` on, and their `total`."""

    feed: Unsigned
    index: Unsigned
    begins_ms: Unsigned
    samples: Unsigned = 0
    total: Unsigned = 0

    @property
    def ticks(self) -> int:
        """The mean, rounded up: so it is above a threshold exactly if the true mean is."""
        return -(-self.total // self.samples)


class Averages:
    """The averages of all pending feeds on indexes. Those that have not begun cost nothing."""

    def __init__(self, context: ExchangeContext, averages: Iterable[Average] = ()) -> None:
        self._context = context
        self.by_feed: dict[int, Average] = {}
        self.beginnings = Deadlines()
        for average in averages:
            self.add(average)

    def add(self, average: Average) -> None:
        """Take samples for one more feed."""
        self.by_feed[average.feed] = average
        self.beginnings.entries.add((average.begins_ms, average.feed))

    def discard(self, feed: int) -> None:
        """Take no more samples for a feed."""
        if (average := self.by_feed.pop(feed, None)) is not None:
            self.beginnings.entries.remove((average.begins_ms, feed))

    def sample(self) -> None:
        """Add a sample to the averages that have begun, if a second begins with this block."""
        context = self._context
        is_new_second = context.before_ms // UPDATE_MS < context.time_ms // UPDATE_MS
        if not is_new_second or context.time_ms < self.beginnings.next_ms:
            return
        read = cache(context.the(Oracle).read)
        for _, feed in self.beginnings.entries.irange(maximum=(context.time_ms + 1, 0)):
            average = self.by_feed[feed]
            if (reading := read(average.index)).state == GOOD:
                average.samples += 1
                average.total += reading.index
