"""Schedules for polling an EVM chain, because providers allow only so many requests a day.

    backoff = IdleBackoff(idle_s=60)
    while True:                                # the poller's own loop, at its full rate
        if has_work:
            backoff.note_activity(now_s)
        if backoff.is_due(now_s):
            read_chain()
            backoff.note_poll(now_s)

Nothing here does I/O. Times are in seconds, on any monotonic clock.
"""

import math
from collections import deque

ACTIVE_S = 300.0  # a poller keeps its full rate for this long after the last activity
IDLE_POLL_S = 12.0  # between two cheap checks for news while idle: one block of Ethereum
IDLE_READ_S = 120.0  # between two full reads if those checks find nothing

POLL_S = 4.0  # between two checks of a vault that is in use
POLL_S_MIN = 1.0  # the interval when a change is about to be confirmed
EARLY_LOOK_S = 30.0  # the interval before that, because the estimate may be too long
LATE_LOOK_S = 12.0  # the interval for a confirmation that is late
PATIENCE_S = 30.0  # a confirmation is late this long after it was expected
UNDER_WAY_ITEMS_MAX = 1_024  # with more, the oldest changes are confirmed together with later ones


class IdleBackoff:
    """Lets a poller skip polls while it is idle.

    Every poll is due for `active_s` after any activity, and otherwise one in every `idle_s`.
    """

    def __init__(self, idle_s: float, active_s: float = ACTIVE_S) -> None:
        self._idle_s, self._active_s = idle_s, active_s
        self._active_until_s = self.polled_s = -math.inf

    def note_activity(self, now_s: float) -> None:
        """Return to the full rate, because the poller has work or has seen a change."""
        self._active_until_s = now_s + self._active_s

    def note_poll(self, now_s: float) -> None:
        """Record that the chain was read."""
        self.polled_s = now_s

    def is_idle(self, now_s: float) -> bool:
        """Whether there has been no recent activity."""
        return now_s > self._active_until_s

    def is_due(self, now_s: float) -> bool:
        """Whether to read the chain now."""
        return not self.is_idle(now_s) or now_s >= self.polled_s + self._idle_s


class ConfirmationSchedule:
    """Decides when to poll a vault, whose changes count only once they are confirmed.

    One cheap call after each `pause_s` shows whether the vault has changed. Earlier blocks tell how
    long a confirmation takes, so blocks are read often only when one is expected.
    """

    def __init__(self) -> None:
        self._backoff = IdleBackoff(IDLE_READ_S)
        self._lag_s = 0.0
        self._confirmed = 0, 0
        # (when it was seen, entries, rollup blocks) for each change that is not confirmed yet
        self._under_way: deque[tuple[float, int, int]] = deque(maxlen=UNDER_WAY_ITEMS_MAX)

    def observe(self, now_s: float, entries: int, rollup: int) -> None:
        """Record the vault's counts in the newest block."""
        if (entries, rollup) != self._confirmed:
            delay_s = max(0, self.pause_s(now_s) - POLL_S)  # the full rate would have seen it then
            self._under_way.append((now_s - delay_s, entries, rollup))
            self._backoff.note_activity(now_s)

    def looked(self, now_s: float, lag_s: float, entries: int, rollup: int) -> None:
        """Record the vault's counts in the newest confirmed block, which is `lag_s` old."""
        self._backoff.note_poll(now_s)
        self._lag_s, self._confirmed = lag_s, (entries, rollup)
        while self._under_way:
            _, later_entries, later_rollup = self._under_way[0]
            if later_entries > entries or later_rollup > rollup:
                break
            self._under_way.popleft()

    def is_look_due(self, now_s: float) -> bool:
        """Whether to read the newest confirmed block now."""
        waited_s = now_s - self._backoff.polled_s
        if not self._under_way:
            return waited_s >= IDLE_READ_S
        rare_s = LATE_LOOK_S if self._late_s(now_s) > 0 else EARLY_LOOK_S
        return self._is_expected(now_s) or waited_s >= rare_s

    def pause_s(self, now_s: float) -> float:
        """The time until the vault should be checked again."""
        if self._under_way:
            return POLL_S_MIN if self._is_expected(now_s) else POLL_S
        return IDLE_POLL_S if self._backoff.is_idle(now_s) else POLL_S

    def _is_expected(self, now_s: float) -> bool:
        """Whether the oldest change may be confirmed at any moment."""
        return -POLL_S <= self._late_s(now_s) <= PATIENCE_S

    def _late_s(self, now_s: float) -> float:
        seen_s, _, _ = self._under_way[0]
        return now_s - seen_s - self._lag_s
