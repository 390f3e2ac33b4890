"""The conditions for cover. Clients check them too, before a swap that a refusal would waste."""

from outcry.features.amm.types.actions import AddLiquidity
from outcry.features.amm.types.errors import CoverRefused
from outcry.features.amm.types.terms import COVER_DISTANCE_TICKS_MAX, COVER_REACH_TICKS_MIN


def check_cover(action: AddLiquidity, tick: int, mean_tick: int | None, free: int) -> None:
    """Check that a position can get cover at a pool tick; an empty pool has no mean.

    Errors: `CoverRefused`.
    """
    if not free:
        raise CoverRefused("no cover is free in this pool")
    if min(tick - action.lower, action.upper - tick) < COVER_REACH_TICKS_MIN:
        raise CoverRefused("cover needs a range from half to twice the price; widen it")
    if mean_tick is not None and abs(tick - mean_tick) > COVER_DISTANCE_TICKS_MAX:
        raise CoverRefused("the price is more than 1% from its mean of the last day")
