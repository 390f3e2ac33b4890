"""Limits and defaults in docs/internals/outcomes.md."""

from outcry.exchange.money.conservation import DAY_MS
from outcry.features.feeds.rules import timing
from outcry.features.feeds.rules.counting import OFF_PERCENT_MAX
from outcry.features.feeds.rules.feature import REPORTED_FEEDS_ITEMS_MAX
from outcry.features.outcomes.rules import caps, feature, lifecycle, trading

FIGURES = [
    f"wait for {timing.REAL_TIMING.delay_ms // 3_600_000} hours",
    f"extension, up to {timing.EXTENSIONS_ITEMS_MAX} times",
    f"also up to {timing.EXTENSIONS_ITEMS_MAX} times",
    f"a window of {timing.REAL_TIMING.window_ms // 60_000} minutes",
    f"stays there for {timing.KEPT_MS // DAY_MS} days",
    f"within {OFF_PERCENT_MAX}% of the median",
    f"an index, {caps.INDEX_CAP_PERCENT}% of the open interest",
    f"carries {caps.SLOW_CONTRACTS_MAX:,} contracts",
    f"bribed voters | {caps.STAKE_CAP_PERCENT}% of",
    f"voters report | {REPORTED_FEEDS_ITEMS_MAX:,} |",
    f"deadline | {timing.AHEAD_MS_MAX // DAY_MS} days |",
    f"not paid out | {feature.MARKETS_ITEMS_MAX:,} |",
    f"bids in another | {trading.POSITIONS_ITEMS_MAX} |",
    f"trades with | {trading.MAKERS_ITEMS_MAX} |",
    f"in one block | {lifecycle.STEPS_PER_BLOCK_ITEMS_MAX} |",
]
