"""Asks for confirmation before an order whose price is far worse than the market's."""

import sys
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.options import ROWS_MAX
from outcry.cli.output import say

if TYPE_CHECKING:
    from outcry.client import Trader

FAR_PERCENT = 10  # a price that is worse by more than this needs a confirmation

YesOption = Annotated[
    bool,
    typer.Option(
        "--yes",
        help=f"Do not ask for confirmation if the price is over {FAR_PERCENT}% worse than the "
        "market's.",
    ),
]


async def check_price(
    trader: "Trader", market: str, side: str, price: str | None, *, yes: bool
) -> None:
    """Ask for a confirmation if a price is far worse than the best one now.

    Without a terminal, print a warning and continue. A price that is far better needs no question:
    such an order only waits.
    Errors: Abort, if the user says no; `AmountOffGrid`, `UnknownSymbol`.
    """
    if price is None or yes:
        return
    best, wanted = await _best(trader, market, side), trader.grid(market).price(price)
    if not best:
        return
    worse = wanted - best if side.lower() == "buy" else best - wanted
    percent = 100 * worse / best
    if percent <= FAR_PERCENT:
        return
    grid = trader.grid(market)
    where = "above" if side.lower() == "buy" else "below"
    message = f"{price} is {percent:.0f}% {where} the market price of {grid.price_text(best)}"
    if not sys.stdin.isatty():
        say(f"warning: {message}")
        return
    typer.confirm(f"{message}. Continue?", abort=True, err=True)


async def check_replaced_price(
    trader: "Trader", market: str, order: int | str, price: str, *, yes: bool
) -> None:
    """The same for a new price of an open order, which is named by its number or client id."""
    if yes:
        return
    for item in await trader.orders(market, limit=ROWS_MAX):
        if order in (item.order, item.client_id):
            await check_price(trader, market, item.side, price, yes=yes)


async def _best(trader: "Trader", market: str, side: str) -> int:
    """The best price now, in ticks; else the last trade's, else the other side's best, else 0."""
    from outcry.client.faults import NodeUnreachable

    book = await trader.book(market, depth=1)
    wanted, others = (book.asks, book.bids) if side.lower() == "buy" else (book.bids, book.asks)
    if wanted:
        return wanted[0][0]
    try:
        newest = await trader.trades(market, limit=1)
    except NodeUnreachable:  # an order does not depend on the node's history
        newest = []
    if newest:
        return newest[0].price
    return others[0][0] if others else 0
