"""The figures of docs/feeds/outcomes.md."""

from outcry.features.feeds.rules.timing import DEVELOPMENT_TIMING, REAL_TIMING
from outcry.features.outcomes.client.tickets import FROM_LAST_TICKS_MAX, SLIPPAGE_TICKS_MAX
from outcry.features.outcomes.rules.feature import BOND_DOLLARS, OPENING_DOLLARS
from outcry.features.outcomes.rules.trading import TAKER_PPM
from outcry.features.outcomes.types.actions import CONTRACT_TICKS

FIGURES = [
    f"{1 / CONTRACT_TICKS} to {1 - 1 / CONTRACT_TICKS}",
    f"up to {SLIPPAGE_TICKS_MAX / CONTRACT_TICKS} beyond",
    f"at most {FROM_LAST_TICKS_MAX / CONTRACT_TICKS} beyond",
    f"takers pay {TAKER_PPM / 10_000}%",
    f"{REAL_TIMING.delay_ms // 3_600_000} hours, or {DEVELOPMENT_TIMING.delay_ms // 1_000} seconds",
    f"a fee of {OPENING_DOLLARS} USD, and a bond of {BOND_DOLLARS} USD",
    f"{REAL_TIMING.window_ms // 60_000} minutes, or {DEVELOPMENT_TIMING.window_ms // 1000} seconds",
]
