"""The actions that buy services. Each pays at most `fee_max` units of the stake token."""

from typing import Annotated, Final

from msgspec import Meta

from outcry.exchange.types.actions import Action
from outcry.exchange.types.scopes import Scope
from outcry.features.pricing.types.terms import Plan
from outcry.primitives.codec import Unsigned

MONTHS_MAX: Final = 24  # more in one action: E101; further ahead in all: E342


class BuySubscription(Action, tag=125):
    """Add months of 30 days to a plan of the account's owner. It never renews by itself."""

    scope = Scope.TRANSFER | Scope.CHAT

    plan: Plan
    months: Annotated[int, Meta(ge=1, le=MONTHS_MAX)]
    fee_max: Unsigned
