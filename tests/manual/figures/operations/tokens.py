"""Limits and defaults in docs/operations/tokens.md."""

from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.perpetuals.rules.guards import ENDING_TICKS_MIN
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.features.perpetuals.service.oracle.simulated import LISTED_TICKS
from outcry.features.tokens.rules.admission import PROPOSAL_DAYS_MAX, PROPOSALS_ITEMS_MAX
from outcry.features.tokens.rules.perpetuals import LISTED_ITEMS_MAX
from outcry.features.tokens.types.actions import DECIMALS_MAX, FEES_PER_STAKE, SYMBOL_CHARS_MAX

_PARTS = {10: "a tenth"}
_COINBASE = EXCHANGES["coinbase"](["BTC", "ETH"], lambda: 0)
_FOLLOWED = sum(_COINBASE.follow(f"A{at}", 1) is not None for at in range(LISTED_ITEMS_MAX))

FIGURES = [
    f"burns {_PARTS[FEES_PER_STAKE]} of",
    f"in the exchange, at most {DECIMALS_MAX}.",
    f"up to {SYMBOL_CHARS_MAX} capitals",
    f"ends after {PROPOSAL_DAYS_MAX} days. If {PROPOSALS_ITEMS_MAX} are open",
    f"Ids stay below {FIRST_FUND_ID}",
    f"at most {LISTED_ITEMS_MAX} such markets",
    f"below {ENDING_TICKS_MIN:,} price steps",
    f"the first {_FOLLOWED} listed markets",
    f"stays at {LISTED_TICKS:,} steps",
]
