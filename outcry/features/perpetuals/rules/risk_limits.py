"""The limits on a market's open interest, which follow the insurance fund.

    budget     the market's part of the fund
    threshold  the open interest that loses the budget in a gap; above it, an account that increases
               a position needs the gap margin: enough for that gap in all of its positions
    cap        no trade takes the open interest above it

The limits count the whole market, so more accounts get no more than one. The threshold alone would
not be enough, because a slow move of the price can use up the gap margin before a gap comes.
docs/trading/perpetuals.md states the bounds that follow.

Resting orders use up neither limit, so each trade is checked when it happens. At the cap the newer
order ends, unless the older one bids above the mark or asks below it. Closing, liquidations and
deleveraging go on above both limits. Neither removing margin nor closing at a poor price takes an
account below its gap margin.

A hedged trader can occupy the limits. Filling the threshold leaves others a leverage of 10. Filling
the cap takes about a fifth of it as margin and 0.2% in fees; others can then open positions only
against those who close, until the fund grows.
"""

from typing import Final, NamedTuple

from outcry.exchange.types.genesis import PPM

# The gap is no more than `STAYING_PPM`, and more than `BAND_PPM` with a fee. So neither taking
# money out nor closing a part at a poor price leaves an account with less than its gap margin.
GAP_PPM: Final = 100_000
DAILY_PARTS: Final = 10  # the insurance pays 1/N in a day, for each market,
DAILY_DOLLARS_MIN: Final = 1_000  # or so much if that is more
CAP_BUDGETS: Final = 100  # the cap is so many budgets; an order that would exceed it: E248
CAP_DOLLARS_MIN: Final = 250_000  # so that a market can start with an empty fund


class RiskLimits(NamedTuple):
    """The `threshold` and the `cap` of a market's open interest, in lots at the present mark."""

    threshold: int
    cap: int


def limits_for(
    insured: int, markets: int, dollar: int, lot_worth: int, cap_ppm: int = PPM
) -> RiskLimits:
    """Compute the limits of one of the `markets` that share a fund of `insured` units.

    Both are rounded down. `dollar` and `lot_worth` are in units too, and above 0. Proposals can
    scale the cap by `cap_ppm`.
    """
    budget = max(insured // max(DAILY_PARTS, markets), DAILY_DOLLARS_MIN * dollar)
    cap = max(CAP_BUDGETS * budget, CAP_DOLLARS_MIN * dollar) * cap_ppm // PPM
    return RiskLimits(budget * PPM // GAP_PPM // lot_worth, cap // lot_worth)
