"""The actions of perpetual futures, apart from the orders that all markets share."""

from typing import Annotated

import msgspec

from outcry.exchange.types.actions import (
    Action,
    Bracket,
    Conditional,
    Exits,
    GenesisTokenId,
    Iceberg,
    MarketId,
    ParentAction,
    Place,
    PlaceUntil,
    Reduce,
)
from outcry.exchange.types.genesis import Units
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Unsigned

LEVERAGE_TIMES_MAX = 100  # more: refused with E101


Leverage = Annotated[int, msgspec.Meta(ge=1, le=LEVERAGE_TIMES_MAX)]
OrderAction = Place | Reduce | PlaceUntil | Iceberg | Bracket | Conditional | ParentAction


class AddMargin(Action, tag=50):
    """Move free `units` of `token` into the account's margin; of collateral in whole lots."""

    weight = 5

    token: GenesisTokenId
    units: Units


class RemoveMargin(Action, tag=51):
    """Move `units` of `token` from the margin to the free balance; with 0 all that may leave."""

    weight = 5

    token: GenesisTokenId
    units: Unsigned


class SetLeverage(Action, tag=52):
    """Let new risk in a market need a `leverage`-th of its value as margin, at least."""

    weight = 10

    market: MarketId
    leverage: Leverage


class Isolate(Action, tag=53):
    """Place `order` in a subaccount that risks `units` of the main account's free dollars, and no
    more. See `features.perpetuals.rules.isolation`."""

    scope = Scope.TRADE | Scope.TRANSFER
    weight = 20

    order: Place
    units: Units
    leverage: Leverage


class Backstop(Action, tag=54):
    """Offer to take over what the book leaves of liquidations, up to the size of `order` and at its
    price or better; at any price if that is 0. See `features.perpetuals.rules.backstops`."""

    weight = 5

    order: Place


class Leveraged(Action, tag=55):
    """Add `units` of free dollars to the margin, set the `leverage` and place `order`, all or
    nothing. See `features.perpetuals.rules.atomic_orders`."""

    weight = 15

    order: OrderAction
    units: Unsigned
    leverage: Leverage


class IsolateBracket(Isolate, tag=56):
    """An `Isolate` whose order has the `exits` of a `Bracket`."""

    weight = 30

    exits: Exits
