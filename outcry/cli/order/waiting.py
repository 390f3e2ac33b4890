"""`outcry order when | trail | oco | waiting`: orders that wait for a price."""

from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import SendOptions, TraderOptions
from outcry.cli.order.accounts import unlisted_remarks
from outcry.cli.order.cancelling import order_name
from outcry.cli.order.options import (
    ClientIdOption,
    LifetimeOption,
    MarketArgument,
    PriceArgument,
    ReduceOption,
    SideArgument,
    SizeArgument,
    chosen_lifetime,
)
from outcry.cli.order.parents import parent_row
from outcry.cli.order.placing import Rows, send_orders, waiting_row
from outcry.cli.order.price_check import YesOption, check_of_stop, confirm_price
from outcry.cli.output import print_json, print_table

if TYPE_CHECKING:
    from outcry.client import Submission, Trader


def place_when(
    options: SendOptions,
    market: MarketArgument,
    happens: Annotated[
        Literal["falls", "rises"],
        typer.Argument(help="Direction in which the price has to move.", case_sensitive=False),
    ],
    trigger: Annotated[str, typer.Argument(help="Trigger price, in quote tokens per base token.")],
    side: SideArgument,
    size: SizeArgument,
    price: PriceArgument = None,
    follow: Annotated[
        str | None,
        typer.Option(
            "--trail",
            metavar="DISTANCE",
            help="Let the trigger price follow the market at this distance, in quote tokens.",
        ),
    ] = None,
    other: Annotated[
        str,
        typer.Option(
            "--other",
            metavar="ID",
            help="Client id of another order in this market. The first of the two that trades "
            "or is triggered cancels the other.",
        ),
    ] = "",
    instead_of: Annotated[
        str | None,
        typer.Option(
            "--instead-of",
            metavar="ORDER",
            help="Replace this waiting order, named by its number or client id.",
        ),
    ] = None,
    lifetime: LifetimeOption = None,
    client_id: ClientIdOption = "",
    reduce_only: ReduceOption = False,
    yes: YesOption = False,
) -> None:
    """Place an order once the market has fallen or risen to a price (stop-loss, take-profit).

    Nothing is reserved until then. A sale is cut to the balance that is free at that time. In a
    perpetual market the order waits for the mark, and opens a position unless it is --reduce-only.
    """
    from outcry.exchange.types.actions import Side, Trigger

    async def work(trader: "Trader") -> "Submission":
        wanted = Side[side.upper()], size, price, chosen_lifetime(lifetime), client_id
        order = trader.order(market, *wanted, reduce_only=reduce_only)
        confirm_price(check_of_stop(trader.grid(market), order, trigger), yes=yes)
        rises_or_falls = Trigger[happens.upper()]
        old = 0 if instead_of is None else await order_name(trader, market, instead_of)
        return await trader.place_when(
            order, rises_or_falls, trigger, trail=follow, other=other, instead_of=old
        )

    send_orders(work, options)


def trail(
    options: SendOptions,
    market: MarketArgument,
    side: SideArgument,
    size: SizeArgument,
    distance: Annotated[
        str, typer.Argument(help="Distance in quote tokens, or in percent, such as 3%.")
    ],
    client_id: ClientIdOption = "",
) -> None:
    """Trade at the market once the price has turned from its best by a distance (trailing stop).

    In a perpetual market the order follows the mark, and only makes the position smaller.
    """
    from outcry.exchange.types.actions import Side

    async def work(trader: "Trader") -> "Submission":
        wanted = Side[side.upper()], size, distance
        return await trader.trail(market, *wanted, client_id=client_id)

    send_orders(work, options)


def one_cancels_other(
    options: SendOptions,
    market: MarketArgument,
    side: SideArgument,
    size: SizeArgument,
    price: Annotated[str, typer.Argument(help="Price of the limit order that takes the profit.")],
    stop: Annotated[str, typer.Argument(help="Trigger price of the stop-loss, a market order.")],
    client_id: ClientIdOption = "",
) -> None:
    """Place a limit order and a stop-loss; the first to trade cancels the other (OCO).

    In a perpetual market both are market orders that wait for the mark, and only make the position
    smaller.
    """
    from outcry.exchange.types.actions import Side

    async def work(trader: "Trader") -> "Submission":
        wanted = Side[side.upper()], size, price, stop
        return await trader.batch(trader.one_cancels_other(market, *wanted, client_id=client_id))

    send_orders(work, options)


def list_waiting(options: TraderOptions) -> None:
    """List the orders that wait for a price, and those that are traded in parts."""
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def work() -> tuple[Rows, Rows, list[str]]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            waiting = [waiting_row(trader, item) for item in await trader.waiting_orders()]
            parents = [parent_row(trader, item) for item in await trader.parent_orders()]
            listed = [row["order"] for row in waiting + parents]
            remarks = [] if options.as_json else await unlisted_remarks(trader, None, listed)
            return waiting, parents, remarks

    rows, parents, remarks = run(work)
    if options.as_json:
        print_json({"orders": rows, "parents": parents})
        return
    columns = ["order>", "market", "when it", "to>", "trail>", "side", "size>", "price>"]
    columns += ["client id", "other", "entry>"]
    if rows or not parents:
        title = "orders that wait for a price, or for their entry to end"
        print_table(title, columns, [list(row.values())[:11] for row in rows])
    if parents:
        columns = ["order>", "market", "side", "size>", "price>", "filled>", "how", "client id"]
        print_table("orders traded in parts", columns, [list(row.values())[:8] for row in parents])
    for remark in remarks:
        typer.echo(remark)
