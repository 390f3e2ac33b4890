"""`outcry offer`: private offers, which only one other account can accept."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import after_execution, as_trader, finish, say_done, send
from outcry.cli.option_groups import App, OwnerSendOptions, SendOptions, TraderOptions
from outcry.cli.options import LimitOption
from outcry.cli.order.options import (
    ClientIdOption,
    GoodForOption,
    LimitPriceArgument,
    MarketArgument,
    SideArgument,
    SizeArgument,
)
from outcry.cli.order.price_check import YesOption, confirm_price
from outcry.cli.output import print_json, print_table
from outcry.cli.payments import payment
from outcry.cli.whole_balance import is_all, order_size

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import OfferView, PrivateTradeView, Submission, Trader

app = App(
    help="Trade with one other account, outside the order book.",
    no_args_is_help=True,
    epilog="Example: outcry offer list",
)


@app.command("make", epilog="Example: outcry offer make XOM-USD sell 500 1.05 --to 0x5aAe...eAed")
def make(
    options: SendOptions,
    market: MarketArgument,
    side: SideArgument,
    size: SizeArgument,
    price: LimitPriceArgument,
    to: Annotated[
        str,
        typer.Option(
            "--to",
            metavar="ACCOUNT",
            help="Address or name of the only account that can accept it.",
        ),
    ],
    good_for: GoodForOption = None,
    client_id: ClientIdOption = "",
    yes: YesOption = False,
) -> None:
    """Offer a trade to one account only. Cancel the offer like an order: outcry order cancel."""
    from outcry.exchange.types.actions import Side

    check_who(to)

    async def work(trader: "Trader") -> "Submission":
        party = await receiver_of(trader, to)
        offered = await order_size(trader, market, side, size)
        confirm_price(await trader.check_price(market, side, offered, price), yes=yes)
        wanted = market, Side[side.upper()], offered, price, party
        return await trader.offer(*wanted, good_for_s=good_for, client_id=client_id)

    done = f"offered to {to}: {side} {size} {market.upper()} at {price}"
    _send(work, done, options)


@app.command("accept", epilog="Example: outcry offer accept 17")
@payment
def accept(
    options: SendOptions,
    offer: Annotated[int, typer.Argument(help="Number of the offer, from outcry offer list.")],
    size: Annotated[
        str | None, typer.Argument(help="Size to accept, in base tokens; default: all.")
    ] = None,
    yes: YesOption = False,
) -> None:
    """Accept an offer that was made to you, in whole or in part."""

    async def work(trader: "Trader") -> "Submission":
        from outcry.exchange.types.faults import UnknownOffer

        for item in await trader.offers():
            if item.offer == offer:
                grid, side = trader.grid(item.market), "sell" if item.side == "buy" else "buy"
                taken = grid.size_text(item.left) if size is None or is_all(size) else size
                price = grid.price_text(item.price)
                confirm_price(await trader.check_price(item.market, side, taken, price), yes=yes)
                return await trader.accept(item, taken)
        raise UnknownOffer(f"this account has no offer {offer}; see: outcry offer list")

    done = f"{size or 'all'} of offer {offer} accepted"
    send(work, done, options)


@app.command("list", epilog="Example: outcry offer list")
def list_offers(options: TraderOptions) -> None:
    """List the private offers that you have made or received."""

    async def work(trader: "Trader") -> list[dict[str, Any]]:
        return [_row(trader, item) for item in await trader.offers()]

    rows = as_trader(options, work)
    if options.as_json:
        print_json({"offers": rows})
        return
    columns = ["offer>", "market", "owner", "side", "left>", "size>", "price>", "to"]
    print_table("private offers", columns, [list(row.values())[:8] for row in rows])


@app.command("trades", epilog="Example: outcry offer trades")
def list_trades(options: TraderOptions, limit: LimitOption = 50) -> None:
    """List your trades by private offers, newest first."""

    async def work(trader: "Trader") -> list[dict[str, Any]]:
        return [_trade_row(trader, item) for item in await trader.private_trades(limit=limit)]

    rows = as_trader(options, work)
    if options.as_json:
        print_json({"trades": rows})
        return
    columns = ["offer>", "market", "side", "size>", "price>", "with", "fee>"]
    print_table("private trades", columns, [list(row.values())[:7] for row in rows])


def _trade_row(trader: "Trader", trade: "PrivateTradeView") -> dict[str, Any]:
    grid = trader.grid(trade.market)
    return {
        "offer": trade.offer,
        "market": trade.market,
        "side": trade.side,
        "size": grid.size_text(trade.size),
        "price": grid.price_text(trade.price),
        "other": trade.other,
        "fee": "" if trade.fee is None else grid.fee_text(trade.side, trade.fee),
        "time_ms": trade.time_ms,
    }


def _row(trader: "Trader", offer: "OfferView") -> dict[str, Any]:
    grid = trader.grid(offer.market)
    return {
        "offer": offer.offer,
        "market": offer.market,
        "owner": offer.owner,
        "side": offer.side,
        "left": grid.size_text(offer.left),
        "size": grid.size_text(offer.size),
        "price": grid.price_text(offer.price),
        "to": offer.to,
        "client_id": offer.client_id,
        "until_ms": offer.until_ms,
        "envelope": offer.envelope,
    }


def _send(
    work: "Callable[[Trader], Awaitable[Submission]]", done: str, options: OwnerSendOptions
) -> None:
    """Send what makes offers, and print the new offers, or `done` if there are none."""

    async def sending(trader: "Trader") -> dict[str, Any]:
        sent = await work(trader)
        result = await finish(trader, sent, wait=options.wait)
        rows, name = [], "0x" + sent.id.hex()
        if options.wait:
            with after_execution():
                rows = [_row(trader, item) for item in await trader.offers()]
        return result | {"offers": [row for row in rows if row["envelope"] == name]}

    result = as_trader(options, sending)
    if options.as_json:
        print_json(result)
        return
    for row in result["offers"]:
        wanted = f"{row['side']} {row['size']} {row['market']} at {row['price']}"
        typer.echo(f"offer {row['offer']}: {wanted}, for {row['to']} only")
    if not result["offers"]:
        say_done(result, done)
