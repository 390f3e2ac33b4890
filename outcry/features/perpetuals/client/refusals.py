"""Explains a refused margin action in decimal numbers, with the command that helps.

The numbers are those of now, a moment after the refusal.
"""

from collections.abc import Awaitable, Callable
from decimal import ROUND_CEILING, Context, Decimal
from typing import TYPE_CHECKING

from msgspec.structs import replace

from outcry.answers.node import Refusal
from outcry.client.amounts import Grid, text
from outcry.client.envelopes.refusals import elsewhere, order_of
from outcry.client.markets.known_markets import KnownMarkets
from outcry.exchange.types.actions import Action, Place, Reduce, Side
from outcry.exchange.types.faults import InsufficientFunds, MarketHalted, NoLiquidity
from outcry.features.perpetuals.types.actions import Backstop, Isolate, Leveraged, RemoveMargin
from outcry.features.perpetuals.types.errors import (
    MarginBound,
    MarginShort,
    NoPosition,
    PriceUncertain,
)
from outcry.features.perpetuals.types.responses import MarginView, PreviewView

if TYPE_CHECKING:
    from outcry.client.trader import Trader

Preview = Callable[[Place, int | None, int | None], Awaitable[PreviewView]]
"""That of an order, with a leverage and isolated units."""
Explanation = tuple[str, str]

# Prices move, so an advised amount has these parts of the order's margin and value to spare.
_SPARE_MARGIN_PARTS, _SPARE_VALUE_PARTS = 20, 1_000
_ROUNDED_UP = Context(prec=3, rounding=ROUND_CEILING)


async def explain_margin(
    trader: "Trader",
    known: KnownMarkets,
    preview: Preview,
    action: Action,
    code: str,
    whose: str,
) -> Explanation | None:
    """The reason and the next step; None if there is no more to say than the code does.

    `whose` are the options that name the account in a command.
    """
    if isinstance(action, RemoveMargin) and code == MarginBound.code:
        return _bound(trader, await trader.perpetuals.margin(), action, whose)
    order = action.order if isinstance(action, Backstop | Isolate) else order_of(action)
    if order is None or not known[order.market].is_perpetual:
        return None
    grid = trader.grid(known[order.market].symbol)
    if code == MarginShort.code and isinstance(action, Isolate):
        found = await preview(order, action.leverage, action.units)
        return short_text(grid, order, found, action.units)
    if code == MarginShort.code and isinstance(action, Leveraged):
        found = await preview(order, action.leverage, None)
        after = replace(found.after, free=found.after.free + action.units)
        return short_text(grid, order, replace(found, after=after), 0, whose)
    if code == MarginShort.code:
        return short_text(grid, order, await preview(order, None, None), 0, whose)
    if code == PriceUncertain.code and (note := (await trader.perpetuals.market(grid.symbol)).note):
        return f"{grid.symbol} has no good price: {note}", PriceUncertain.advice
    if code == NoLiquidity.code and isinstance(order, Reduce):
        return (
            f"the book of {grid.symbol} has no offer near the mark, so the position stays open",
            f"repeat this later, or leave an order there: outcry order place {grid.symbol} "
            f"{order.side.name.lower()} {grid.ordered_text(order.size)} PRICE --reduce-only",
        )
    if code == MarketHalted.code and isinstance(order, Reduce) and not order.price:
        return (
            f"{grid.symbol} has halted, and an order can wait for its auction only with a price",
            f"give the worst one that you accept: outcry position close {grid.symbol} --price "
            f"PRICE{whose}; the index is in: outcry market perpetuals",
        )
    if code == NoPosition.code:
        return await _nothing_to_reduce(trader, grid, order.side, whose)
    return None


async def _nothing_to_reduce(trader: "Trader", grid: Grid, side: Side, whose: str) -> Explanation:
    """The account's position, and another account of the wallet that has one to reduce."""

    async def size_of(one: "Trader") -> int:
        return sum(
            it.size for it in (await one.perpetuals.margin()).positions if it.market == grid.symbol
        )

    size = await size_of(trader)
    held = f"is {grid.position_text(size)}" if size else "has no position"
    message = (
        f"a reduce-only order to {side.name.lower()} reduces nothing: the account {held} in "
        f"{grid.symbol}"
    )
    for number in await trader._other_numbers():
        size = await size_of(trader.subaccount(number))
        if size < 0 if side is Side.BUY else size > 0:
            name, advice = elsewhere(number)
            return f"{message}, but {name} is {grid.position_text(size)}", advice
    return message, f"see all positions with: outcry position list{whose}"


def in_words(
    grid: Grid, order: Place, preview: PreviewView, isolated: int, whose: str
) -> PreviewView:
    """A preview whose refusal names amounts of tokens, where the exchange counts units."""
    code = preview.refusal.code if preview.refusal else ""
    if code == MarginShort.code:
        explanation = short_text(grid, order, preview, isolated, whose)
    elif code == InsufficientFunds.code and isolated:
        free = f"the free balance is less than {grid.money_text(isolated)}"
        explanation = free, "isolate less, or free some with: outcry margin remove"
    else:
        return preview
    return replace(preview, refusal=Refusal(code, *explanation))


def short_text(
    grid: Grid, order: Place, preview: PreviewView, isolated: int, whose: str = ""
) -> Explanation:
    """The margin that an order needs, and what is missing; `isolated` units come with it."""
    after = preview.after
    leverage = None if preview.note else after.leverage.get(grid.symbol)
    message = (
        f"it needs {grid.money_text(preview.needed)} of margin{f' at {leverage}x' * bool(leverage)}"
        f" and {grid.money_text(preview.fee)} for the fee"
    )
    mark = next((it.mark for it in after.positions if it.market == grid.symbol), preview.price)
    dearer = _value(grid, preview.price - mark, order.size)
    loss = dearer if order.side is Side.BUY else -dearer
    if loss > 0:
        message += f", and {grid.money_text(loss)} for the loss against the mark"
    missing = -after.free
    if missing <= 0:
        return message, f"cancel other orders, which need margin too, or repeat this; {_see(whose)}"
    message += f": {grid.money_text(missing)} are missing"
    if preview.note:
        message += f", because {preview.note}"
    spare = preview.needed // _SPARE_MARGIN_PARTS
    spare += _value(grid, preview.price, order.size) // _SPARE_VALUE_PARTS
    amount = text(int(_ROUNDED_UP.create_decimal(isolated + missing + spare)), grid.quote)
    if isolated:
        return message, f"make the order smaller, or repeat it with --isolated {amount} or more"
    add = f"add that with some to spare: outcry margin add {amount} {grid.quote.symbol}{whose}"
    if preview.note:
        return message, f"reduce your positions or this order, or {add}"
    return message, f"make the order smaller, raise its --leverage, or {add}"


def _value(grid: Grid, ticks: int, lots: int) -> int:
    return int(Decimal(grid.value_text(ticks, lots)).scaleb(grid.quote.decimals))


def withdrawable(margin: MarginView, token: int) -> int:
    """The units of a token that may leave the margin now."""
    if token == margin.token:
        return margin.withdrawable
    return sum(item.withdrawable for item in margin.collateral if item.token == token)


def _see(whose: str) -> str:
    return f"see: outcry margin status{whose}"


def _bound(trader: "Trader", margin: MarginView, action: RemoveMargin, whose: str) -> Explanation:
    token = trader.genesis.exchange.tokens[action.token]
    may_leave = withdrawable(margin, action.token)
    message = f"{text(may_leave, token)} {token.symbol} may leave the margin now"
    if action.units:
        message += f", not {text(action.units, token)}"
    if may_leave:
        return message, f"take that much with: outcry margin remove all {token.symbol}{whose}"
    if action.token != margin.token and all(it.token != action.token for it in margin.collateral):
        return f"the margin has no {token.symbol}", _see(whose)
    return message, f"close positions and cancel orders first; {_see(whose)}"
