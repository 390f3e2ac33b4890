"""The actions of providers, sponsors, and traders who convert or borrow."""

from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action, MarketId, PositivePrice, TokenId
from outcry.exchange.types.genesis import FeePpm, Units
from outcry.exchange.types.scopes import Scope
from outcry.features.listings.types import OpenMarket
from outcry.primitives.codec import Bytes20, Unsigned
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, PPM

ROUTE_MARKETS_MAX: Final = 3  # a longer route: refused with E101
REWARD_DAYS_MAX: Final = 90  # a longer reward: refused with E101

PoolTick = Annotated[int, msgspec.Meta(ge=-POOL_TICKS_MAX, le=POOL_TICKS_MAX)]
Route = Annotated[list[MarketId], msgspec.Meta(min_length=1, max_length=ROUTE_MARKETS_MAX)]


class AddLiquidity(Action, tag=80):
    """Open a position from pool tick `lower` to `upper`, for at most `base` and `quote` units.

    The pool's price must be from `lowest` to `highest` ticks, or less than a lot away. A range
    order holds one token, and ends when that is sold.
    """

    weight = 45

    market: MarketId
    lower: PoolTick
    upper: PoolTick
    base: Unsigned
    quote: Unsigned
    lowest: PositivePrice
    highest: PositivePrice
    is_range_order: bool = False
    wants_cover: bool = False


class RemoveLiquidity(Action, tag=81):
    """End a position, and get its tokens and earnings."""

    weight = 35

    position: Unsigned


class IncreaseLiquidity(Action, tag=89):
    """Add at most `base` and `quote` units to a position, at prices as in `AddLiquidity`."""

    weight = 60

    market: MarketId
    position: Unsigned
    base: Unsigned
    quote: Unsigned
    lowest: PositivePrice
    highest: PositivePrice


class DecreaseLiquidity(Action, tag=93):
    """Take `ppm` millionths of a position's tokens out of it, and get all its earnings."""

    weight = 50

    position: Unsigned
    ppm: Annotated[int, msgspec.Meta(ge=1, lt=PPM)]


class Collect(Action, tag=82):
    """Get the earnings of a position that is a minute old."""

    weight = 15

    position: Unsigned


class FundReward(Action, tag=83):
    """Let `units` of a token flow evenly to a pool's liquidity in range, for so many days."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 15

    market: MarketId
    token: TokenId
    units: Units
    days: Annotated[int, msgspec.Meta(ge=1, le=REWARD_DAYS_MAX)]


class SetCover(Action, tag=84):
    """Offer `units` of the quote token as cover for new positions; 0 takes back what is free."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 8

    market: MarketId
    units: Unsigned


class Convert(Action, tag=85):
    """Trade `token` through `markets`: give at most `give` units, and get at least `get`.

    If it `is_exact_output`, it gives as little as it can. Otherwise it gets as much as it can.
    """

    weight = 25

    token: TokenId
    markets: Route
    give: Units
    get: Units
    is_exact_output: bool


class ConvertAndPay(Convert, tag=86):
    """Convert, and pay the account `to` the exact output, or else all of it."""

    scope = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
    weight = 30

    to: Bytes20


class FlashLoan(Action, tag=87):
    """Borrow `units` of a token until the end of an envelope that has `Together`."""

    weight = 10

    token: TokenId
    units: Units


class OpenMarketWithPoolFee(Action, tag=88):
    """Open a spot market whose pool takes a fee of 100, 500, 3,000 or 10,000 millionths."""

    scope = OpenMarket.scope
    weight = 35

    listing: OpenMarket
    fee_ppm: FeePpm
