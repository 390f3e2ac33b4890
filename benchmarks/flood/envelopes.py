"""The actions with which owners flood a network. None of them trades, so none pays a fee."""

from outcry.devnet.markets import STANDARD
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    Action,
    Cancel,
    Lifetime,
    Place,
    SelfTrade,
    Side,
)
from outcry.features.amm.types.actions import AddLiquidity
from outcry.primitives.liquidity.arithmetic import root_of, tick_at

_PRICE = 10_000  # around which the honest orders trade
_TICK = tick_at(root_of(_PRICE, STANDARD.lot_units)) // 60 * 60
_PASSING = Place(0, Side.BUY, 1, 1, Lifetime.IOC, SelfTrade.CANCEL_RESTING, "")
_TOO_LARGE = Place(0, Side.SELL, _PRICE // 2, 10**6, Lifetime.FOK, SelfTrade.CANCEL_RESTING, "")

ORDERS: list[Action] = [_PASSING] * ACTIONS_ITEMS_MAX
"""Orders that end at once, so that the index records both their start and their end."""

CANCELLATIONS: list[Action] = [Cancel(0, 2**40)] * ACTIONS_ITEMS_MAX
"""Cancellations that are refused, but count as exits, which an overdrawn owner may still send."""

HIDDEN: list[Action] = [_PASSING] * 27
"""The most orders that fit into the shortest seal, which looks like the seal of one order."""

UNFILLABLE: list[Action] = [_TOO_LARGE] * ACTIONS_ITEMS_MAX
"""Fill-or-kill orders that are planned against book and pool, and then refused."""

POSITION = AddLiquidity(0, _TICK - 6_000, _TICK + 60, 10**8, 5 * 10**7, _PRICE - 1, _PRICE + 1)
"""The liquidity that gives the market a pool before the flood begins."""
