"""`outcry position`: positions in perpetual markets."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import after_execution, as_trader, say_done, send, sending_may_end
from outcry.cli.option_groups import App, SendOptions, TraderOptions
from outcry.cli.options import ShownArgument
from outcry.cli.order.accounts import (
    AllAccountsOption,
    in_each,
    orders_remark,
    other_accounts,
    remaining_orders,
)
from outcry.cli.order.options import SideArgument, limit_or_none
from outcry.cli.order.placing import Placing, Rows, outcome, send_placing, waiting_row
from outcry.cli.order.price_check import YesOption, confirm_price
from outcry.cli.output import print_json, print_remarks, print_rows
from outcry.cli.whole_balance import is_all
from outcry.features.perpetuals.cli.leverage import read_leverage
from outcry.features.perpetuals.cli.markets import PerpetualArgument
from outcry.features.perpetuals.cli.remarks import other_margins
from outcry.features.perpetuals.cli.tables import ask_about, margin_row, position_row, warning
from outcry.primitives.text.wording import account_name

if TYPE_CHECKING:
    from outcry.client import MarginView, Trader, Viewer
    from outcry.features.perpetuals.types.responses import BackstopView

app = App(
    help="List, close and protect positions in perpetual markets.",
    no_args_is_help=True,
    epilog="Example: outcry position list",
)

NEAR_PERCENT = 2  # of the mark; a liquidation price that is nearer gets a remark
ENTRIES_ITEMS_MAX = 1_000  # of the margin's history, searched for what an order has realised
_POSITIONS = {
    "market": "market",
    "side": "side",
    "size": "size>",
    "entry": "entry>",
    "mark": "mark>",
    "profit": "profit>",
    "funding": "funding>",
    "liquidation_price": "liquidation>",
    "margin": "margin",
}
_ORDER = {"order": "order>", "market": "market", "side": "side", "size": "size>", "price": "price>"}
_STOPS = _ORDER | {"when": "when the mark", "trigger": "to>", "subaccount": "subaccount>"}
_BACKSTOPS = _ORDER | {"remaining": "left>", "subaccount": "subaccount>"}


@app.command("list", epilog="Example: outcry position list")
def list_positions(options: TraderOptions, who: ShownArgument = None) -> None:
    """List the positions, isolated ones included, with their stops and backstop offers.

    The liquidation price is the mark at which the account is liquidated if nothing else changes.
    """
    result = ask_about(who, options, _positions)
    if options.as_json:
        print_json(result)
        return
    if result["positions"]:
        rows = [row | {"margin": _margin_text(row)} for row in result["positions"]]
        print_rows(f"positions; amounts in {result['margins'][0]['token']}", _POSITIONS, rows)
    else:
        typer.echo("no positions; to see where you can open one: outcry market perpetuals")
    if result["stops"]:
        print_rows("stops and take-profits", _STOPS, result["stops"])
    if result["backstops"]:
        print_rows("backstop offers", _BACKSTOPS, result["backstops"])
    held = {row["subaccount"] for row in result["positions"]}
    for row in result["margins"]:
        if row["isolated"] and row["subaccount"] not in held:
            typer.echo(
                f"an isolated order waits in {row['isolated']}: outcry order list --account "
                f"{row['subaccount']}"
            )
        if line := warning(row):
            typer.echo(line)
    print_remarks(result)


def _margin_text(row: dict[str, Any]) -> str:
    kind = f"isolated in subaccount {row['subaccount']}" if row["isolated"] else "cross"
    return f"{row['leverage']}x {kind}"


async def _positions(viewer: "Viewer", address: bytes) -> dict[str, Any]:
    from outcry.client import parse_address

    margins, markets = await viewer.perpetuals.account_margins(address), viewer.perpetuals.symbols()
    stops = [
        waiting_row(viewer, order) | {"subaccount": margin.subaccount}
        for margin in margins
        for order in await viewer.account_waiting_orders(parse_address(margin.address))
        if order.market in markets
    ]
    return {
        "positions": [position_row(viewer, it, held) for it in margins for held in it.positions],
        "stops": stops,
        "backstops": [_backstop_row(viewer, it, offer) for it in margins for offer in it.backstops],
        "margins": [margin_row(viewer, margin) for margin in margins],
        "remarks": await _remarks(viewer, margins) + await other_margins(viewer, margins),
    }


async def _remarks(viewer: "Viewer", margins: "list[MarginView]") -> list[str]:
    """What the table hides: a mark that stands still, and a liquidation that is not far."""
    held = [(margin, position) for margin in margins for position in margin.positions]
    found, markets = [], {position.market for _, position in held}
    for view in await viewer.perpetuals() if held else ():
        if view.symbol in markets and view.state != "good":
            index = viewer.grid(view.symbol).price_text(view.index or view.mark or 0)
            found.append(
                f"{view.symbol} is {view.state}: its mark stands still, and the index is {index}; "
                f"see: outcry oracle status {view.symbol}"
            )
    for margin, position in held:
        if margin.health == "healthy" and position.liquidation_price is not None:
            percent = 100 * abs(position.liquidation_price - position.mark) / position.mark
            if percent < NEAR_PERCENT:
                found.append(f"{position.market} is {percent:.2f}% from its liquidation price")
    return found


def _backstop_row(viewer: "Viewer", margin: "MarginView", offer: "BackstopView") -> dict[str, Any]:
    grid = viewer.grid(offer.market)
    return {
        "order": offer.order,
        "market": grid.symbol,
        "side": offer.side,
        "size": grid.size_text(offer.size),
        "price": grid.price_text(offer.price) if offer.price else "any",
        "remaining": grid.size_text(offer.remaining),
        "subaccount": margin.subaccount,
        "envelope": offer.envelope,
    }


@app.command("close", epilog="Example: outcry position close BTC-PERP 50%")
def close(
    options: SendOptions,
    market: PerpetualArgument,
    size: Annotated[
        str, typer.Argument(help="Size to close, or a percentage of the position such as 50%.")
    ] = "all",
    price: Annotated[
        str | None,
        typer.Option(
            "--price",
            help="Worst price to accept; default: 5% from the mark. A halted market needs one.",
        ),
    ] = None,
    all_accounts: AllAccountsOption = False,
    yes: YesOption = False,
) -> None:
    """Close a position, or a part of it, at once, and name what is left in the market.

    If the book is too thin, the rest stays open. If the account has no position in the market, its
    isolated position there is closed.
    """
    if all_accounts:
        _close_all(options, market, size, price, yes=yes)
        return

    async def work(trader: "Trader") -> Placing:
        holder = await trader.perpetuals.holder_of(market)

        async def describe(result: dict[str, Any]) -> list[str]:
            result |= await _closed(holder, market, result)
            result |= await _remaining(holder, await other_accounts(holder), market)
            if result["positions"]:
                result["remarks"].append(
                    "to close the positions of all accounts, add --all-accounts"
                )
            return [*_closed_lines(result), *result["remarks"]]

        confirm_price(await holder.perpetuals.check_closing(market, size, price), yes=yes)
        return Placing(
            await holder.perpetuals.close_position(market, size, price), holder, describe
        )

    send_placing(work, options)


def _close_all(
    options: SendOptions, market: str, size: str, price: str | None, *, yes: bool
) -> None:
    """Close the positions of all accounts in a market, and print each result as it comes."""
    from outcry.features.perpetuals.types.errors import NoPosition

    if not is_all(size) and not size.strip().endswith("%"):
        raise typer.BadParameter("a size fits one position; with --all-accounts give a percentage")

    async def close_one(holder: "Trader") -> dict[str, Any]:
        async def describe(result: dict[str, Any]) -> list[str]:
            result |= await _closed(holder, market, result)
            return _closed_lines(result)

        confirm_price(await holder.perpetuals.check_closing(market, size, price), yes=yes)
        sent = await holder.perpetuals.close_position(market, size, price)
        result, lines = await outcome(Placing(sent, holder, describe), wait=options.wait)
        if not options.as_json:
            say_done(result | {"remarks": lines}, "closing order")
        return result

    async def work(trader: "Trader") -> dict[str, Any]:
        accounts = await trader.all_accounts()
        numbers = [row["subaccount"] for row in await _held_in(accounts, market)]
        if not numbers:
            raise NoPosition(f"no account has a position in {market}; {NoPosition.advice}")
        result = {"accounts": await in_each({it: accounts[it] for it in numbers}, close_one)}
        with after_execution():
            result |= await _remaining(trader, accounts if options.wait else {}, market)
        return result

    with sending_may_end("Before you repeat it, check: outcry account"):
        result = as_trader(options, work)
    if options.as_json:
        print_json(result)
    else:
        print_remarks(result)


async def _held_in(accounts: "dict[int, Trader]", market: str) -> Rows:
    """The positions that these accounts have in a market."""
    rows = []
    for trader in accounts.values():
        margin, symbol = await trader.perpetuals.margin(), trader.grid(market).symbol
        rows += [position_row(trader, margin, it) for it in margin.positions if it.market == symbol]
    return rows


def _held_remark(state: str, row: dict[str, Any]) -> str:
    held = "{side} {size} {market} at {leverage}x".format(**row) + ", isolated" * row["isolated"]
    return f"{state} in {account_name(row['subaccount'])}: {held}"


async def _remaining(
    trader: "Trader", accounts: "dict[int, Trader]", market: str
) -> dict[str, Any]:
    """The positions of these `accounts` in a market, and the owner's orders there."""
    positions = await _held_in(accounts, market)
    orders = await remaining_orders(await trader.all_accounts(), market)
    remarks = [_held_remark("still open", row) for row in positions]
    remarks += map(orders_remark, orders)
    return {"positions": positions, "remaining": orders, "remarks": remarks}


async def _unchanged(holder: "Trader", market: str) -> dict[str, Any]:
    """Remarks on the positions that the owner's other accounts have in a market."""
    with after_execution():
        rows = await _held_in(await other_accounts(holder), market)
        return {"remarks": [_held_remark("unchanged", row) for row in rows]}
    return {}


async def _closed(holder: "Trader", market: str, result: dict[str, Any]) -> dict[str, Any]:
    """What the executed envelope has realised, and what is left of the position of `holder`."""
    from outcry.client import text

    grid = holder.grid(market)
    sells = any(order["side"] == "sell" for order in result["orders"])
    entries = await holder.perpetuals.margin_history(market, limit=ENTRIES_ITEMS_MAX)
    trades = [
        entry
        for entry in entries
        if (entry.height, entry.kind) == (result["height"], "trade") and (entry.size < 0) == sells
    ]
    margin = await holder.perpetuals.margin()
    left = [position_row(holder, margin, it) for it in margin.positions if it.market == grid.symbol]
    return {
        "market": grid.symbol,
        "closed": grid.size_text(abs(sum(entry.size for entry in trades))),
        "realised": text(sum(entry.units for entry in trades), grid.quote),
        "fee": text(sum(entry.fee for entry in trades), grid.quote),
        "token": grid.quote.symbol,
        "subaccount": margin.subaccount,
        "left": left[0] if left else None,
    }


def _closed_lines(result: dict[str, Any]) -> list[str]:
    lines = []
    if result["closed"] != "0":
        is_loss = result["realised"].startswith("-")
        lines.append(
            f"realised a {'loss' if is_loss else 'profit'} of {result['realised'].lstrip('-')} "
            f"{result['token']}, before the fee"
        )
    if result["left"] is None:
        where = account_name(result["subaccount"])
        return [*lines, f"the position in {result['market']} is closed in {where}"]
    lines.append("still open: {side} {size} {market}".format(**result["left"]))
    states = {order["status"] for order in result["orders"]}
    if "open" in states:
        lines.append("the market is halted, and the order waits for the auction that reopens it")
    elif states & {"unfilled", "band"}:
        lines.append(
            "the book had no more at an acceptable price; repeat this later, or leave an order "
            "there with: outcry order place --reduce-only"
        )
    return lines


@app.command("protect", epilog="Example: outcry position protect BTC-PERP --stop-loss 57000")
def protect(
    options: SendOptions,
    market: PerpetualArgument,
    take_profit: Annotated[
        str | None,
        typer.Option("--take-profit", metavar="PRICE", help="Close with a profit at this mark."),
    ] = None,
    stop_loss: Annotated[
        str | None,
        typer.Option("--stop-loss", metavar="PRICE", help="Close against a loss at this mark."),
    ] = None,
    size: Annotated[
        str | None,
        typer.Option(
            "--size",
            help="Size to close, or a percentage such as 50%; default: the whole position.",
        ),
    ] = None,
) -> None:
    """Close a position once the mark reaches a price. These orders end with the position.

    Without --size they replace those that this command has set for the whole position before. If
    the account has no position in the market, its isolated position there is protected.
    """
    if take_profit is None and stop_loss is None:
        raise typer.BadParameter("a price is missing; give --take-profit, --stop-loss, or both")

    async def work(trader: "Trader") -> Placing:
        holder = await trader.perpetuals.holder_of(market)

        async def describe(result: dict[str, Any]) -> list[str]:
            result |= await _unchanged(holder, market)
            return list(result.get("remarks", ()))

        sent = await holder.perpetuals.protect(market, take_profit, stop_loss, size)
        return Placing(sent, holder, describe)

    send_placing(work, options)


@app.command("leverage", epilog="Example: outcry position leverage BTC-PERP 5")
def leverage(
    options: SendOptions,
    market: PerpetualArgument,
    times: Annotated[
        int,
        typer.Argument(
            parser=read_leverage, help="Leverage, up to what outcry market perpetuals shows."
        ),
    ],
) -> None:
    """Choose the account's leverage in a market: how much can be opened with its margin.

    It does not move the liquidation price of a position; adding margin does. For an isolated
    position, name its --account.
    """
    send(
        lambda trader: trader.perpetuals.set_leverage(market, times),
        f"the account's leverage in {market} is {times}",
        options,
        then=lambda trader: _unchanged(trader, market),
    )


@app.command("backstop", epilog="Example: outcry position backstop BTC-PERP buy 0.5")
def backstop(
    options: SendOptions,
    market: PerpetualArgument,
    side: SideArgument,
    size: Annotated[str, typer.Argument(help="The most to take over.")],
    price: Annotated[
        str | None, typer.Argument(help="Worst price; default: any.", callback=limit_or_none)
    ] = None,
) -> None:
    """Offer to take over what the book leaves of liquidations, at their discount to the mark.

    The offer needs margin. It stands until it is filled, or ended with outcry order cancel.
    """

    async def work(trader: "Trader") -> Placing:
        async def describe(result: dict[str, Any]) -> list[str]:
            margin = await trader.perpetuals.margin()
            rows = [_backstop_row(trader, margin, offer) for offer in margin.backstops]
            result["backstops"] = [row for row in rows if row["envelope"] == result["envelope"]]
            result["orders"] = []
            line = "order {order} waits for liquidations: {side} up to {size} {market} at "
            return [line.format(**row) + _limit(row["price"]) for row in result["backstops"]]

        return Placing(
            await trader.perpetuals.backstop(market, side, size, price), trader, describe
        )

    send_placing(work, options)


def _limit(price: str) -> str:
    return "any price" if price == "any" else f"{price} or better"
