"""The defaults in docs/trading/swaps.md."""

from outcry.routing import Intent
from outcry.routing.settings import SwapLimits

FIGURES = [
    f"{Intent.slippage_percent}% by default",
    f"{Intent.within_s // 60} minutes by default",
    f"`{Intent.protection}`, the default",
    f"after {SwapLimits().failures_max} failures in a row",
]
