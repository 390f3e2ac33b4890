"""The limits and defaults in docs/trading/funds.md."""

from outcry.features.amm.cli.previews import percent
from outcry.features.funds.client import previews, redeeming, treasury, viewer
from outcry.features.funds.lib.planning import OFFER_DIGITS
from outcry.features.funds.types import terms

FIGURES = [
    f"price move of {viewer.SLIPPAGE_PERCENT}%",
    f"up to {OFFER_DIGITS} digits",
    f"over {percent(previews.IDLE_PPM_MAX)}% of the fund",
    f"over {1.0001**previews.FROM_MEAN_TICKS_MAX - 1:.0%} from",
    "at least {}, {} or {} owners".format(*terms.LEVELS),
    f"after {terms.TICKET_MS // 60_000} minutes",
    f"waits up to {terms.ROOT_AGE_MS_MIN // 1_000} seconds",
    f"for up to {redeeming.PAUSE_S:g} seconds",
    f"for {terms.ALLOCATION_MS // 60_000} minutes",
    f"{percent(terms.INTEREST_PPM)}% a year",
    f"{treasury.BAND_DEVIATIONS} weekly",
    f"{treasury.WEEK_HOURS} hourly",
    f"between {percent(treasury.BAND_PPM_MIN)} and {percent(treasury.BAND_PPM_MAX)} percentage",
]
