"""Limits in docs/internals/liquidity.md."""

from outcry.exchange.work.meter import ENVELOPE_STEPS_MAX
from outcry.features.amm.rules.mean import HOURS
from outcry.features.amm.types import terms
from outcry.primitives.liquidity.curve import SPACINGS_PER_STEP, STEPS_MAX

FIGURES = [
    f"for up to {STEPS_MAX} steps in each block",
    f"after {terms.BASELINE_MS // 3_600_000} hours",
    f"needs {terms.COVER_LOTS_MIN} lots of the base",
    f"{terms.DISPLACEMENT_PPM // 10_000}% of the displaced amount",
    f"at most {terms.CONVERSION_PPM_MAX / 10_000}% divided",
    f"the last {HOURS} to {HOURS + 1} hours",
    f"After {terms.COVER_MS // terms.DAY_MS} days",
    f"each {SPACINGS_PER_STEP}th possible bound | {STEPS_MAX} |",
    f"refused plans included | {ENVELOPE_STEPS_MAX} |",
    f"of an owner | {terms.OWNER_POSITIONS_MAX} |",
    f"of a network | {terms.POSITIONS_MAX:,} |",
    f"of its cover | {terms.SPONSORS_MAX} |",
    f"a size of {terms.DEPOSIT_SIZES_MIN:,}, and a range order {terms.RANGE_ORDER_LOTS_MIN} lots",
]
