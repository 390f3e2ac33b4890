"""Sending orders, and printing their results."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.connect import after_execution, finish, open_trader, say_done, sending_may_end
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import OwnerSendOptions
from outcry.cli.order.parents import parent_row
from outcry.cli.output import print_json
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import (
        OrderResult,
        OrderView,
        PlacedOrder,
        Submission,
        Trader,
        Viewer,
        WaitingOrderView,
    )

REASONS = {
    "self": "cancelled: it would have traded with your own order",
    "other": "cancelled: the order paired with it traded",
    "over": "its time ran out",
    "band": "cancelled: too far from the last trades",
    "steps": "cancelled: it met too many orders, or bounds of the liquidity pool",
    "unfilled": "the rest was not filled",
    "margin": "cancelled: too little margin was free",
    "cap": "cancelled: the open interest would have exceeded its cap",
    "position": "ended with its position",
    "liquidation": "cancelled by a liquidation",
    "withdrawn": "a liquidation's order, taken back",
}
"""The meaning of each status that needs an explanation."""
_SEE_ORDERS = "see outcry order list --all"

Rows = list[dict[str, Any]]


@dataclass(frozen=True)
class Placing:
    """An envelope that was `sent`, whose orders `holder` has.

    Once it is executed, `describe` may add to its result, and gives further lines for people.
    """

    sent: "Submission"
    holder: "Trader"
    describe: "Callable[[dict[str, Any]], Awaitable[list[str]]] | None" = None
    preview: dict[str, Any] | None = None


def send_orders(
    work: "Callable[[Trader], Awaitable[Submission]]",
    options: OwnerSendOptions,
    *,
    otherwise: str = _SEE_ORDERS,
) -> None:
    """Send what places orders, and print the results; `otherwise` if there are none."""

    async def place(trader: "Trader") -> Placing:
        return Placing(await work(trader), trader)

    send_placing(place, options, otherwise=otherwise)


def send_placing(
    work: "Callable[[Trader], Awaitable[Placing]]",
    options: OwnerSendOptions,
    *,
    otherwise: str = _SEE_ORDERS,
) -> None:
    """The same, if there is more to tell, or another account has the orders."""
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def send() -> tuple[dict[str, Any], list[str]]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            return await outcome(await work(trader), wait=options.wait)

    with sending_may_end():
        output, lines = run(send)
    if options.as_json:
        print_json(output)
    elif lines:
        typer.echo("\n".join(map(harmless, lines)))
    else:
        say_done(output, otherwise)


async def outcome(placing: Placing, *, wait: bool) -> tuple[dict[str, Any], list[str]]:
    """The result of an envelope for programs, and its lines for people.

    Errors: those of `finish`, with a note on each order that was placed all the same.
    """
    from outcry.client.faults import OrderRejected

    holder, sent, more = placing.holder, placing.sent, []
    try:
        output = await finish(holder, sent, wait=wait) | {"orders": [], "made_way": []}
    except OrderRejected as fault:
        if len(fault.rejections) < sent.actions:
            with after_execution():
                for line in _lines(await _orders(placing), holder.perpetuals.symbols()):
                    fault.add_note(line)
        raise
    if placing.preview is not None:
        output["preview"] = placing.preview
    if wait:
        with after_execution():
            output |= await _orders(placing)
            more = await placing.describe(output) if placing.describe else []
    return output, _lines(output, holder.perpetuals.symbols()) + more


async def _orders(placing: Placing) -> dict[str, Any]:
    result = await placing.holder.order_result(placing.sent.id)
    made_way = [order.order for order in result.cancelled]
    rows = {row["order"]: row for row in result_rows(placing.holder, result)}
    for placed in result.placed:
        rows[placed.order.order] |= _at_market(placing, placed.order)
    for waiting in result.waiting:
        rows[waiting.order] |= _stop_at_market(placing.holder, waiting)
    return {"orders": list(rows.values()), "made_way": made_way}


def _at_market(placing: Placing, order: "OrderView") -> dict[str, Any]:
    """A market order's limit, and a remark if that has stopped it; nothing for other orders."""
    from outcry.client.orders.unfilled import CODES, is_from, left_unfilled

    holder, grid = placing.holder, placing.holder.grid(order.market)
    signed = holder._limits.market_orders(holder._actions_of(placing.sent))
    if not any(is_from(grid, order, one) for one in signed.values()):
        return {}
    remark = "{}\n  next: {}".format(*left_unfilled(grid, order)) if order.status in CODES else ""
    return {"price": "market", "worst_price": grid.price_text(order.price), "remark": remark}


def _stop_at_market(holder: "Trader", stop: "WaitingOrderView") -> dict[str, Any]:
    """The limit that a stop without a price was given, and what it means; nothing for others."""
    from outcry.client.markets.words import side_of

    grid = holder.grid(stop.market)
    usual = holder._limits.stop_limit(grid.market, side_of(stop.side), stop.trigger)
    if not (usual and stop.trigger) or usual != stop.price or stop.lifetime not in ("ioc", "fok"):
        return {}
    limit = grid.price_text(stop.price)
    remark = f"order {stop.order} trades at {limit} or better; a wider gap leaves it unfilled"
    return {"price": "market", "worst_price": limit, "remark": remark}


def _lines(result: dict[str, Any], perpetuals: list[str]) -> list[str]:
    lines = [
        f"order {order['order']}{_became(order, by_mark=order['market'] in perpetuals)}"
        for order in result["orders"]
    ]
    lines += [line for order in result["orders"] for line in order.get("remark", "").splitlines()]
    made_way = "order {} was cancelled: it would have traded with your new order"
    return lines + [made_way.format(number) for number in result["made_way"]]


def _became(order: dict[str, Any], *, by_mark: bool) -> str:
    wanted = f"{order['side']} {order['size']} {order['market']} at {order['price']}"
    if "trigger" in order:
        most = "the position" if by_mark else "the balance free"
        cut = f", at most {most} by then" if order["reduce_only"] and order["size"] != "all" else ""
        return f" waits: {wanted} {_until(order, 'the mark' if by_mark else 'it')}{cut}"
    if "how" in order:
        return f" is active: {wanted}, {order['how']}"
    shown = f", {order['visible']} at a time" if order["visible"] else ""
    paid = f" at {order['average']}, fee {order['fee']}" if order["average"] else ""
    status = REASONS.get(order["status"], order["status"])
    return f": {wanted}{shown}, {order['filled']} filled{paid}, {status}"


def _until(order: dict[str, Any], price: str) -> str:
    """The condition that an order waits for; `price` is what it watches."""
    when = f"when {price} {order['when']} to {order['trigger']}"
    if not order["entry"]:
        return when
    done = f"once order {order['entry']} has ended"
    return f"{done}, {when}" if order["trigger"] else done


def result_rows(trader: "Trader", result: "OrderResult") -> Rows:
    """The orders that an envelope has placed, with those that still trade in parts or wait."""
    return [
        *(parent_row(trader, order) for order in result.parents),
        *(order_row(trader, placed.order) | _paid(trader, placed) for placed in result.placed),
        *(waiting_row(trader, order) for order in result.waiting),
    ]


def _paid(trader: "Trader", placed: "PlacedOrder") -> dict[str, Any]:
    """The average price and the fees of an order; empty if nothing was filled."""
    if not placed.fills:
        return {"average": "", "fee": ""}
    grid = trader.grid(placed.order.market)
    average = grid.average_text([(fill.price, fill.size) for fill in placed.fills])
    return {"average": average, "fee": grid.fee_text(placed.order.side, placed.fee)}


def waiting_row(trader: "Viewer", order: "WaitingOrderView") -> dict[str, Any]:
    """An order that waits for a price or its entry, as a table or JSON shows it."""
    grid = trader.grid(order.market)
    return {
        "order": order.order,
        "market": order.market,
        "when": order.when,
        "trigger": grid.price_text(order.trigger) if order.trigger else "",
        "trail": grid.price_text(order.trail) if order.trail else "",
        "side": order.side,
        "size": grid.ordered_text(order.size),
        "price": grid.price_text(order.price) if order.price else "market",
        "client_id": order.client_id,
        "other": order.other,
        "entry": order.entry or "",
        "lifetime": order.lifetime,
        "reduce_only": order.reduce_only,
        "envelope": order.envelope,
    }


def order_row(trader: "Trader", order: "OrderView") -> dict[str, Any]:
    """An order, open or not, as a table or JSON shows it."""
    grid = trader.grid(order.market)
    return {
        "order": order.order,
        "market": order.market,
        "side": order.side,
        "price": grid.price_text(order.price) if order.price else "market",
        "size": grid.ordered_text(order.size),
        "filled": grid.size_text(order.filled),
        "status": order.status,
        "client_id": order.client_id,
        "envelope": order.envelope,
        "height": order.height,
        "code": order.code,
        "visible": grid.size_text(order.visible) if order.visible else "",
    }
