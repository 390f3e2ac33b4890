"""The figures of docs/feeds/feeds.md."""

from outcry.features.feeds.rules.timing import KEPT_MS, REAL_TIMING
from outcry.features.feeds.types.actions import MOTION_FEEDS_ITEMS_MAX
from outcry.features.feeds.types.records import TITLE_CHARS_MAX

FIGURES = [
    f"up to {MOTION_FEEDS_ITEMS_MAX} feeds",
    f"up to {TITLE_CHARS_MAX} characters",
    f"at least {REAL_TIMING.reporting_ms // 3_600_000} hour",
    f"for {KEPT_MS // 86_400_000} days",
]
