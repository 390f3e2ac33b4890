"""Limits and defaults in docs/operations/solver.md."""

from msgspec.structs import asdict

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.client.reminders import LATE_MS
from outcry.features.crosschain.client.solver import checks, quoting, settings, solver
from outcry.features.crosschain.rules.locks import SHARE_KEPT_MS
from outcry.features.crosschain.types.locks import LOCKS_PER_BOND, PENALTY_PARTS
from outcry.features.crosschain.types.quotes import QUOTES_ITEMS_MAX
from outcry.features.crosschain.types.terms import ACCOUNT_FEE, LOCK_FEE

FIGURES = [
    *(
        f"| `{name}` | {value} |"
        for name, value in asdict(settings.SolverSettings()).items()
        if value
    ),
    f"up to {settings.PAIRS_MAX} pairs",
    f"Every {solver.QUOTE_INTERVAL_S:g} seconds",
    f"last {solver.SHEET_MS // 60_000} minutes, and only the first {QUOTES_ITEMS_MAX}",
    f"{LOCK_FEE / DOLLAR} dollars for the lock, {ACCOUNT_FEE / DOLLAR} for a new account",
    "ETH at {ETH} dollars and SOL at {SOL}".format(**quoting.ASSUMED_PRICES),
    f"less than {quoting.REBALANCE_BELOW_PERCENT}%",
    f"took over {solver.READ_TIMEOUT_S:g} seconds",
    f"fixed fee and {checks.SLOT_USD} dollars",
    f"only {checks.NEW_TRADERS_SHARE:.0%} of the bond",
    f"{solver.REQUESTS_PER_S} answers a second",
    f"over {quoting.BOOK_GAP_PERCENT_MAX}% apart",
    f"up to {quoting.ROOM_PPM // 10**4}% of each swap",
    f"1/{LOCKS_PER_BOND} of the least bond, for up to {SHARE_KEPT_MS // 86_400_000} days",
    f"binds {1 / PENALTY_PARTS:.0%} of its value",
    f"still open {LATE_MS // 60_000} minutes",
]
