"""The intervals of candles: their names, their lengths and when they begin."""

from typing import Final

MINUTE_MS: Final = 60_000
HOUR_MS: Final = 60 * MINUTE_MS
DAY_MS: Final = 24 * HOUR_MS
WEEK_MS: Final = 7 * DAY_MS
INTERVALS_MS: Final = {
    **{f"{count}m": count * MINUTE_MS for count in (1, 3, 5, 15, 30)},
    **{f"{count}h": count * HOUR_MS for count in (1, 2, 4, 6, 8, 12)},
    **{f"{count}d": count * DAY_MS for count in (1, 3)},
    "1w": WEEK_MS,
}
_FIRST_MONDAY_MS: Final = 4 * DAY_MS


def interval_start(time_ms: int, length_ms: int) -> int:
    """Return when the interval that contains `time_ms` begins.

    Weeks begin on Monday at 00:00 UTC. All other intervals are counted from the start of 1970.
    """
    origin_ms = _FIRST_MONDAY_MS if length_ms == WEEK_MS else 0
    return time_ms - (time_ms - origin_ms) % length_ms
