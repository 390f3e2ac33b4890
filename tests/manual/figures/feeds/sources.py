"""Limits in docs/feeds/sources.md."""

from outcry.features.feeds.lib.kinds import reader_type
from outcry.features.feeds.lib.weather import PERIOD_HOURS_MAX
from outcry.features.feeds.service import schedule, sources

FIGURES = [
    f"by default 1, and at most {PERIOD_HOURS_MAX}",
    f"{schedule.READS_PER_DEADLINE} times until the deadline",
    f"every {schedule.PAUSE_MS_MAX // 3_600_000} hours",
    f"{schedule.MARGIN_MS_MAX // 60_000} minutes before the deadline",
    f"{reader_type('sports').interval_ms // 1_000} seconds for",
    f"otherwise {reader_type('weather').interval_ms // 1_000} second",
    f"up to {sources.BACKOFF_INTERVALS_MAX} intervals",
    f"at most {sources.RETRY_AFTER_MS_MAX // 60_000} minutes",
    f"within {sources.REQUEST_MS_MAX // 1_000} seconds",
    f"at most {sources.ANSWER_BYTES_MAX // 1_024} KiB",
]
