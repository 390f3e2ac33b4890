"""Deadlines in their order, so that a block looks only at those that have passed."""

from itertools import islice

from sortedcontainers import SortedList

from outcry.exchange.due import NEVER

DUE_PER_BLOCK_ITEMS_MAX = 200  # the others wait for the next block


class Deadlines:
    """Numbers by time. Unlike a `Timetable` it has no stale entries, so it need not be stored."""

    def __init__(self) -> None:
        self.entries: SortedList[tuple[int, int]] = SortedList()

    @property
    def next_ms(self) -> int:
        """The earliest deadline."""
        return self.entries[0][0] if self.entries else NEVER

    def passed(self, now_ms: int) -> list[int]:
        """The numbers that one block deals with, the earliest first."""
        if now_ms < self.next_ms:
            return []
        entries = self.entries.irange(maximum=(now_ms, NEVER))
        return [number for _, number in islice(entries, DUE_PER_BLOCK_ITEMS_MAX)]
