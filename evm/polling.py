"""The polling schedule for the EVM chain; most providers allow only so many requests a day.

    pace = Pace()
    if pace.is_look_due(now): ...                    # at blocks, and at what is deep enough
        pace.looked(now, lag_s, entries, rollup)
    time.sleep(pace.pause_s(now))

One cheap question, every `POLL_S`, tells whether the vault has received anything. What it has
received counts some blocks later. How long that takes is known from the blocks that were seen:
nobody needs to look before, and then one look comes after the other.
"""

from collections import deque

POLL_S = 4.0  # so late is known that something happened, while nothing was under way
POLL_S_MIN = 1.0  # the interval when something is about to count
QUIET_LOOK_S = 120.0  # looks at blocks are that rare while nothing happens
EARLY_LOOK_S = 30.0  # what is not expected yet is looked for so often: a chain may have stood still
LATE_LOOK_S = 12.0  # the interval for what is later than expected
PATIENCE_S = 30.0  # something is late then
UNDER_WAY_ITEMS_MAX = 1_024  # more, and the oldest ones are looked for with the others


class Pace:
    """Decides when the EVM chain is polled next. Times are those of one clock, in seconds."""

    def __init__(self) -> None:
        self._looked_s: float | None = None
        self._lag_s = 0.0
        # (when it was seen, entries, rollup blocks), of what is not deep enough yet
        self._under_way: deque[tuple[float, int, int]] = deque(maxlen=UNDER_WAY_ITEMS_MAX)

    def observe(self, now_s: float, entries: int, rollup: int) -> None:
        """The vault has got so far in its newest block."""
        self._under_way.append((now_s, entries, rollup))

    def looked(self, now_s: float, lag_s: float, entries: int, rollup: int) -> None:
        """What is deep enough, as old as `lag_s`, has got so far."""
        self._looked_s, self._lag_s = now_s, lag_s
        while self._under_way:
            _, later_entries, later_rollup = self._under_way[0]
            if later_entries > entries or later_rollup > rollup:
                break
            self._under_way.popleft()

    def is_look_due(self, now_s: float) -> bool:
        """Whether to look at blocks now."""
        if self._looked_s is None or now_s >= self._looked_s + QUIET_LOOK_S:
            return True
        if not self._under_way:
            return False
        rare_s = LATE_LOOK_S if self._late_s(now_s) > 0 else EARLY_LOOK_S
        return self._is_expected(now_s) or now_s >= self._looked_s + rare_s

    def pause_s(self, now_s: float) -> float:
        """Until the vault is to be asked again."""
        return POLL_S_MIN if self._under_way and self._is_expected(now_s) else POLL_S

    def _is_expected(self, now_s: float) -> bool:
        """Whether the next thing may be deep enough at any moment."""
        return -POLL_S <= self._late_s(now_s) <= PATIENCE_S

    def _late_s(self, now_s: float) -> float:
        seen_s, _, _ = self._under_way[0]
        return now_s - seen_s - self._lag_s
