"""Purchases never travel open for lack of a bond, because others could trade ahead of them."""

from outcry.exchange.types.actions import Side
from outcry.features.outcomes.types.actions import PlaceOutcome

ALWAYS_SEALED = (PlaceOutcome,)


def closes_position(order: PlaceOutcome) -> bool:
    """Whether it is a sale, which must be possible for an account that has only contracts."""
    return order.side is Side.SELL
