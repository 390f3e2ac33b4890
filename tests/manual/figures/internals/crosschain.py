"""Limits in docs/internals/crosschain.md."""

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.lib import policy
from outcry.features.crosschain.rules import feature, locks, solvers
from outcry.features.crosschain.types import quotes, terms

FIGURES = [
    f"days 1 to {terms.TRADER_TURN_FACTOR * terms.SOLVER_TURN_MS // 86_400_000} ",
    f"by at most {feature.CLOCK_STEP_MS_MAX // 1_000} s",
    f"Pay within {policy.PAYING_MS // 60_000} minutes",
    f"Cancel after {policy.PATIENCE_MS // 60_000} minutes",
    f"binds 1/{solvers.LOCKS_PER_BOND:,} of",
    f"also {1 / solvers.PENALTY_PARTS:.0%} of its value",
    f"${terms.LOCK_FEE / DOLLAR:.2f} for a lock, and ${terms.ACCOUNT_FEE / DOLLAR:.2f} more",
    f"at most ${terms.LOCK_MICRODOLLARS_MAX // DOLLAR:,}",
    f"at most {feature.OPEN_LOCKS_ITEMS_MAX} open",
    f"valid for at most {max(terms.REQUEST_MS_MAX, quotes.QUOTE_MS_MAX) // 60_000} minutes",
    f"for {locks.SHARE_KEPT_MS // 86_400_000} days",
    f"for {locks.CLOSED_KEPT_MS // 60_000} minutes after",
]
