"""`outcry order history | show`: the results of all orders, or of one."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, TraderOptions
from outcry.cli.options import FromOption, LimitOption, ToOption
from outcry.cli.order.cancelling import order_name
from outcry.cli.order.options import MarketArgument, MarketOption, OrderArgument
from outcry.cli.order.placing import REASONS, Rows, order_row
from outcry.cli.output import instant, print_json, print_rows

if TYPE_CHECKING:
    from outcry.client import FillView, Grid, OrderView, Trader

ROWS_DEFAULT = 50
COLUMNS = {
    "order": "order>",
    "market": "market",
    "kind": "kind",
    "side": "side",
    "trigger": "trigger>",
    "price": "price>",
    "size": "size>",
    "filled": "filled>",
    "average": "average>",
    "fee": "fee>",
    "came": "placed",
    "ended": "ended",
    "reason": "result",
}
"""The fields of a row that a table shows, and their headings."""
_FILL_COLUMNS = {
    "number": "trade>",
    "time": "time",
    "price": "price>",
    "size": "size>",
    "role": "role",
    "fee": "fee>",
}
_NO_ENVELOPE = "0x" + "00" * 32
_PAYING = ("order", "offer", "backstop")  # the others trade by placing orders, which show the fees


def register(app: App) -> None:
    """Add the commands to `app`."""
    app.command("history", epilog="Example: outcry order history --market XOM-USD")(history)
    app.command("show", epilog="Example: outcry order show XOM-USD 17")(show)


def history(
    options: TraderOptions,
    market: MarketOption = None,
    limit: LimitOption = ROWS_DEFAULT,
    before: Annotated[
        int | None,
        typer.Option(
            "--before",
            metavar="POSITION",
            help="Only orders older than this one, for the next page; --json shows positions.",
        ),
    ] = None,
    start: FromOption = None,
    end: ToOption = None,
) -> None:
    """Show the results of the account's past orders, newest first, with average prices and fees.

    Stops, orders that were traded in parts, and private offers are included.
    """
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def work() -> Rows:
        async with open_trader(options.node, opened, account=options.account) as trader:
            found = await trader.order_history(
                market, limit=limit, before=before, start_ms=start, end_ms=end
            )
            return [_row(trader, item) for item in found]

    rows = run(work)
    if options.as_json:
        print_json({"orders": rows})
        return
    shown = [row if row["kind"] in _PAYING else row | {"fee": ""} for row in rows]
    print_rows("orders", COLUMNS, shown)


def show(
    options: TraderOptions,
    market: MarketArgument,
    order: OrderArgument,
    limit: LimitOption = ROWS_DEFAULT,
) -> None:
    """Show one order and its newest fills, by its number or client id.

    A stop that has been triggered shows the result of the order that it placed.
    """
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            found = await trader.find_order(market, await order_name(trader, market, order))
            fills = await trader.account_trades(
                trader.address, market, limit=limit, order=found.order
            )
            rows = [_fill_row(trader.grid(market), fill) for fill in fills]
            return _row(trader, found) | {"current": found.current, "fills": rows}

    result = run(work)
    if options.as_json:
        print_json(result)
        return
    print_rows("order", COLUMNS, [result])
    if result["fills"]:
        print_rows("fills", _FILL_COLUMNS, result["fills"])


def _fill_row(grid: "Grid", fill: "FillView") -> dict[str, Any]:
    return {
        "number": fill.number,
        "time": instant(fill.time_ms),
        "price": grid.price_text(fill.price),
        "size": grid.size_text(fill.size),
        "role": fill.role,
        "fee": grid.fee_text(fill.side, fill.fee),
    }


def _row(trader: "Trader", order: "OrderView") -> dict[str, Any]:
    """An order with its result, as a table or JSON shows it."""
    grid = trader.grid(order.market)
    return order_row(trader, order) | {
        "kind": order.kind or "order",
        "type": order.type,
        "lifetime": order.lifetime,
        "trigger": grid.price_text(order.trigger) if order.trigger else "",
        "placed_for": order.placed_for or "",
        "average": grid.mean_text(order.quote_volume, order.traded) if order.traded else "",
        "fee": grid.fee_text(order.side, order.fee) if order.traded else "",
        "came": instant(order.time_ms) if order.time_ms else "",
        "ended": instant(order.ended_ms) if order.ended_ms else "",
        "reason": _reason(order),
        "position": order.position,
    }


def _reason(order: "OrderView") -> str:
    if (order.kind, order.status) == ("exit", "triggered"):
        return "activated by its entry"
    reason = f"refused {order.code}" if order.code else REASONS.get(order.status, order.status)
    if order.envelope == _NO_ENVELOPE and order.status != "withdrawn":
        return f"{reason}; a liquidation's order"
    return f"{reason}; for order {order.placed_for}" if order.placed_for else reason
