"""Limits and defaults in docs/trading/crosschain.md."""

from math import ceil

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.client.quoting import COST_PERCENT_MAX, GAIN_PERCENT_MAX
from outcry.features.crosschain.client.session import REQUEST_MS
from outcry.features.crosschain.client.watch import CLOCK_AHEAD_MS_MAX
from outcry.features.crosschain.lib.policy import PATIENCE_MS
from outcry.features.crosschain.rules.feature import OPEN_LOCKS_ITEMS_MAX
from outcry.features.crosschain.rules.locks import SHARE_KEPT_MS
from outcry.features.crosschain.types import terms
from outcry.features.crosschain.types.locks import PENALTY_PARTS

_DAY_MS = 86_400_000
_SOLVERS = terms.SOLVER_TURN_MS // _DAY_MS
_TRADERS = terms.TRADER_TURN_FACTOR * _SOLVERS

FIGURES = [
    f"stay away for {_TRADERS} days, you can lose it",
    f"If no payment comes within {ceil((REQUEST_MS + PATIENCE_MS) / 60_000)} minutes",
    f"by default {COST_PERCENT_MAX}%",
    f"over {GAIN_PERCENT_MAX}% better",
    f"at most ${terms.LOCK_MICRODOLLARS_MAX // DOLLAR:,}, and",
    f"you can have {OPEN_LOCKS_ITEMS_MAX} open locks",
    f"over {CLOCK_AHEAD_MS_MAX // 1_000} s ahead",
    f"A solver has {REQUEST_MS // 1_000} s to accept",
    f"after {_SOLVERS} day if it is unconfirmed",
    f"get {100 // PENALTY_PARTS}% of its value",
    f"on days {_TRADERS + _SOLVERS + 1} to {2 * _TRADERS + _SOLVERS}",
    f"After {_TRADERS} days the solver can take the lock",
    f"stay away for {SHARE_KEPT_MS // _DAY_MS} days after",
]
