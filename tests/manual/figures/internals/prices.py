"""Figures in docs/internals/prices.md."""

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.funds.types.terms import INTEREST_PPM
from outcry.features.pricing.rules.reference_prices import (
    HOURS,
    PERIOD_MICRODOLLARS_MIN,
    PRICE_DIGITS,
    WEIGHT_PER_FEE,
)

FIGURES = [
    f"up to {INTEREST_PPM // 10_000}% a year",
    f"up to {WEIGHT_PER_FEE:,} times that fee",
    f"the last {HOURS} *periods*",
    f"weigh {PERIOD_MICRODOLLARS_MIN // DOLLAR:,} dollars",
    f"to {PRICE_DIGITS} digits",
    f"double or halve in {HOURS // 2 + 1} hours",
]
