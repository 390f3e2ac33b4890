"""Limits in docs/trading/loans.md."""

from outcry.features.loans.lib import discovery
from outcry.features.loans.rules import deals, lenders, sale, spare
from outcry.features.loans.rules.quotes import CEILING_MS, NEGLIGIBLE_PARTS, QUOTE_AGE_MS_MAX
from outcry.features.loans.types.actions import ROUND_ITEMS_MAX
from outcry.features.notes.lib import changes
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes.cover import BORROWING_PERCENT, LIQUIDATION_PERCENT, PENALTY_PERCENT

RATES = lenders.BASE_RATE_PPM, lenders.KINK_RATE_PPM, lenders.FULL_RATE_PPM
USUAL, DOUBLING = spare.USUAL_FEE_ITEMS_MAX, spare.DOUBLING_ITEMS


def raised(doublings):
    """The row for a fee of one cent that has doubled so often."""
    paid = USUAL + sum(DOUBLING << step for step in range(1, doublings))
    count = USUAL + (doublings - 1) * DOUBLING
    return f"| {2**doublings / 100:,.2f} | {count:,} | {paid / 100:,.0f} |"


FIGURES = [
    f"| up to {BORROWING_PERCENT}% | {100 * LIQUIDATION_PERCENT // BORROWING_PERCENT}% or more |",
    f"| more than {LIQUIDATION_PERCENT}% | below 100% |",
    f"| more than {100 / (100 + PENALTY_PERCENT):.1%} |",
    f"worth the debt and {PENALTY_PERCENT}%",
    f"up to {PENALTY_PERCENT}% of their debts",
    f"prices {1 / changes.PRICE_MARGIN_PARTS:.1%} lower",
    f"rounds them down to {changes.PRICE_DIGITS} digits",
    f"costs you up to {1 / deals.SLACK_PARTS:.2%}",
    f"rounded to {changes.AMOUNT_DIGITS} digits",
    f"| lent out (utilization) | 0% | {lenders.KINK_PPM // 10_000}% | 100% |",
    "| " + " | ".join(f"{ppm // 10_000}%" for ppm in RATES) + " |",
    f"and for {deals.CALM_MS // 1_000} seconds after",
    f"for up to {ROUND_ITEMS_MAX} positions",
    f"stay valid for {QUOTE_AGE_MS_MAX // 1_000} seconds",
    f"prices of the last {QUOTE_AGE_MS_MAX // 1_000} seconds",
    f"Every {sale.AUCTION_MS // 1_000} seconds",
    f"down to {sale.FIRST_DISCOUNT_PPM // 10_000}% below the price, and each time "
    f"{sale.LOWER_PERCENT}% lower",
    f"A bid has {sale.BID_DOLLARS_MIN} dollars or more",
    f"room for {sale.BIDS_ITEMS_MAX} bids",
    f"nothing for {discovery.TURN_MS // 1_000} seconds",
    f"waits {discovery.ALONE_MS // 1_000} seconds for a second one unless its health is below "
    f"{discovery.ALONE_HEALTH_PERCENT_MIN}%",
    f"for {discovery.EXPOSE_MS // 60_000} minutes in which prices allow it",
    f"After {CEILING_MS // 3_600_000} hours without its price",
    f"doubles every {CEILING_MS // 3_600_000} hours",
    f"at most {1 / NEGLIGIBLE_PARTS:.2%} of the lenders' value",
    f"no more than {PENALTY_PERCENT}% of its debt",
    f"the first {USUAL:,} pay the usual fee",
    f"again after every {DOUBLING:,}",
    f"more than {DOUBLING:,} times that",
    f"enough for {USUAL + ((AMOUNT_MAX // DOUBLING).bit_length() - 1) * DOUBLING:,} of them",
    *map(raised, (1, 7, 13, 17)),
    f"Amounts of {spare.CLASS_DOLLARS[-1]:,} dollars or more",
    "below {0}, from {0}, from {1} and from {2} dollars".format(*spare.CLASS_DOLLARS),
    f"room for {spare.CLASS_ITEMS_MAX:,} each",
    f"holds {(100 + PENALTY_PERCENT) / 2}% of its debt",
]
