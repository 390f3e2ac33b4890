"""Limits in docs/internals/funds.md."""

from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.rules.queues import FILLED_ITEMS_MAX
from outcry.features.funds.types import terms

FIGURES = [
    f"at most {terms.FUNDS_MAX}, whose shares are the tokens {FIRST_FUND_ID} to",
    f"must be {terms.ROOT_AGE_MS_MIN // 1_000} s old",
    "a level of {}, {} or {} owners".format(*terms.LEVELS),
    f"Of more than {terms.BATCH_TICKETS_MAX},",
    f"has fewer than {terms.BATCH_TICKETS_MAX} (E972)",
    f"tried {terms.BATCH_DELAY_MS // 1_000} s after",
    f"After {terms.TICKET_MS // 60_000} minutes",
    f"the last {FILLED_ITEMS_MAX:,} filled",
    f"keeps {terms.TICKETS_MAX:,} tickets",
    f"for {terms.ALLOCATION_MS // 60_000} minutes",
    f"pay {terms.INTEREST_PPM // 10_000}% a year",
]
