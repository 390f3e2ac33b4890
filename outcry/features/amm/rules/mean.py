"""The mean of a pool tick over the last day, weighted by time."""

from dataclasses import dataclass, field
from typing import Final

from outcry.primitives.text.intervals import HOUR_MS

HOURS: Final = 24


@dataclass(slots=True)
class MeanTick:
    """The `total` of ticks times milliseconds up to block time `time_ms`.

    `marks` are (time, total) at its beginning and at whole hours; the mean begins at the oldest.
    """

    time_ms: int = 0
    total: int = 0
    marks: list[tuple[int, int]] = field(default_factory=list)

    def advance(self, tick: int, now_ms: int) -> None:
        """Count the time up to now, in which the pool stood at `tick`."""
        if not self.marks:
            self.time_ms, self.marks = now_ms, [(now_ms, 0)]
        last = now_ms // HOUR_MS
        for hour in range(max(self.time_ms // HOUR_MS + 1, last - HOURS), last + 1):
            self.marks.append((hour * HOUR_MS, self.total + tick * (hour * HOUR_MS - self.time_ms)))
            del self.marks[: -HOURS - 1]
        self.total += tick * (now_ms - self.time_ms)
        self.time_ms = now_ms

    def at(self, tick: int, now_ms: int) -> int:
        """The mean, rounded down, if the pool has stood at `tick` since the last `advance`."""
        now = MeanTick(self.time_ms, self.total, list(self.marks))
        now.advance(tick, now_ms)
        first_ms, first = now.marks[0]
        return (now.total - first) // (now_ms - first_ms) if now_ms > first_ms else tick
