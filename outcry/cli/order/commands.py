"""`outcry order`: placing, cancelling and listing orders."""

import dataclasses
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, SendOptions, TraderOptions
from outcry.cli.options import LimitOption
from outcry.cli.order import follow, history
from outcry.cli.order.accounts import unlisted_remarks
from outcry.cli.order.cancelling import cancel, cancel_after, cancel_all, fence, order_name
from outcry.cli.order.options import (
    ClientIdOption,
    CommitOption,
    GoodForOption,
    IcebergOption,
    LifetimeOption,
    LimitPriceArgument,
    MarketArgument,
    MarketOption,
    OrderArgument,
    PriceArgument,
    ReduceOption,
    RestingLifetimeOption,
    SelfTradeOption,
    SideArgument,
    StopLossOption,
    TakeProfitOption,
    chosen_lifetime,
    chosen_self_trade,
)
from outcry.cli.order.parents import (
    AllOrNoneOption,
    ParticipateOption,
    Parts,
    SlicesOption,
    TwapOption,
)
from outcry.cli.order.placing import Placing, Rows, order_row, send_orders, send_placing
from outcry.cli.order.price_check import YesOption, check_of, check_of_replacement, confirm_price
from outcry.cli.order.waiting import list_waiting, one_cancels_other, place_when, trail
from outcry.cli.output import print_json, print_table, progress, say
from outcry.cli.whole_balance import order_size
from outcry.features.perpetuals.cli.leverage import (
    IsolatedOption,
    Leverage,
    LeverageOption,
    PreviewOption,
    isolate,
    warn_of_late_stop,
)
from outcry.features.perpetuals.cli.tables import isolated_remark

if TYPE_CHECKING:
    from collections.abc import Callable

    from outcry.client import Submission, Trader
    from outcry.exchange.types.actions import Commit, Place

app = App(
    help="Place, cancel and list orders.",
    no_args_is_help=True,
    epilog="Example: outcry order place XOM-USD buy 5 1.05",
)
follow.register(app)
history.register(app)

ROWS_DEFAULT = 50


@app.command("place", epilog="Example: outcry order place XOM-USD buy 5 1.05")
def place(
    options: SendOptions,
    market: MarketArgument,
    side: SideArgument,
    size: Annotated[str, typer.Argument(help="Size in base tokens, or all to sell what is free.")],
    price: PriceArgument = None,
    lifetime: LifetimeOption = None,
    client_id: ClientIdOption = "",
    good_for: GoodForOption = None,
    self_trade: SelfTradeOption = "cancel-resting",
    reduce_only: ReduceOption = False,
    take_profit: TakeProfitOption = None,
    stop_loss: StopLossOption = None,
    leverage: LeverageOption = None,
    isolated: IsolatedOption = None,
    preview: PreviewOption = False,
    commit: CommitOption = False,
    iceberg: IcebergOption = None,
    twap: TwapOption = None,
    slices: SlicesOption = None,
    participate: ParticipateOption = None,
    all_or_none: AllOrNoneOption = False,
    yes: YesOption = False,
) -> None:
    """Place an order, and show the result.

    With --take-profit or --stop-loss, opposite orders for the filled size follow once the order has
    ended. The first of them to trade or to be triggered cancels the other.

    In a perpetual market the order's margin and the liquidation price are shown first, and both
    exits are market orders that wait for the mark.
    """
    has_exits = take_profit is not None or stop_loss is not None
    if commit:
        _check_hidden(ends=good_for is not None, more=reduce_only or has_exits, wait=options.wait)
    if iceberg is not None and (commit or has_exits or lifetime in ("ioc", "fok")):
        raise typer.BadParameter("--iceberg excludes --commit, exits, ioc and fok; leave one out")
    parts = Parts(twap, slices, participate, all_or_none)
    others = commit or lifetime is not None or reduce_only or has_exits or iceberg is not None
    parts.check(price=price, others=others, good_for=good_for)
    chosen = Leverage(leverage, isolated, preview)
    special = (good_for, iceberg, twap, participate) != (None,) * 4 or all_or_none or commit
    chosen.check(others=special or reduce_only)

    def order(trader: "Trader", size: str = size) -> "Place":
        chosen.check_market(trader.grid(market))
        wanted = side, size, price, chosen_lifetime(lifetime), client_id
        return trader.order(market, *wanted, chosen_self_trade(self_trade), reduce_only=reduce_only)

    if preview:
        chosen.show(order, options)
        return
    send_options = _SendOptions(chosen, parts, good_for, iceberg, (take_profit, stop_loss), commit)

    async def work(trader: "Trader") -> Placing:
        action = order(trader, await order_size(trader, market, side, size))
        confirm_price(await check_of(trader, action), yes=yes)
        return await send_options.place(trader, action)

    with send_options.bonds_at_risk():
        send_placing(work, options)


@dataclasses.dataclass
class _SendOptions:
    """How `place` sends its order. `bonds` are those of a commitment, once it is made."""

    leverage: Leverage
    parts: Parts
    good_for: float | None
    iceberg: str | None
    exits: tuple[str | None, str | None]
    commit: bool
    bonds: str = ""

    async def place(self, trader: "Trader", order: "Place") -> Placing:
        grid, preview = trader.grid(trader.symbol_of(order)), None
        if grid.is_perpetual and not self.commit:
            preview = await self.leverage.announce(trader, order)
            warn_of_late_stop(grid, preview, self.exits[1])
        if self.leverage.isolated is not None:
            placing = await isolate(trader, order, self.leverage, self.exits)
            return dataclasses.replace(placing, preview=preview)
        return Placing(await self._send(trader, order), trader, preview=preview)

    async def _send(self, trader: "Trader", order: "Place") -> "Submission":
        def warn(commitment: "Commit") -> None:
            self.bonds = _bonds(trader, commitment)
            say(f"committed; keep this command running until the auction, or you lose {self.bonds}")

        if self.commit:
            return await _commit(trader, order, warn)
        parent = self.parts.action(trader, order, self.good_for)
        entry = await trader.timed(order, self.good_for)
        if self.iceberg is not None:
            return await self.leverage.send(trader, trader.iceberg(entry, self.iceberg))
        return await self.leverage.send(trader, parent or trader.bracket(entry, *self.exits))

    @contextmanager
    def bonds_at_risk(self) -> Iterator[None]:
        """If the user interrupts the work in here after a commitment, say what that costs."""
        try:
            yield
        except KeyboardInterrupt:
            if self.bonds:
                lost = f"you lose {self.bonds} at the auction"
                say(f"interrupted; unless the order was just revealed, {lost}")
            raise


def _check_hidden(*, ends: bool, more: bool, wait: bool) -> None:
    """Check the options of an order that is hidden until the auction.

    Errors: BadParameter, exit code 2.
    """
    if ends:
        raise typer.BadParameter("--commit excludes --good-for; leave one of them out")
    if not wait:
        raise typer.BadParameter(
            "--commit has to reveal the order at the auction; leave out --no-wait"
        )
    if more:
        raise typer.BadParameter(
            "--commit excludes --reduce-only, --take-profit and --stop-loss; leave one out"
        )


async def _commit(
    trader: "Trader", order: "Place", on_committed: "Callable[[Commit], None]"
) -> "Submission":
    """`Trader.commit`, which shows that it waits until the exchange has the commitment."""
    with ExitStack() as shown:
        shown.enter_context(progress("waiting until the exchange has the commitment"))

        def on_commit(commitment: "Commit") -> None:
            shown.close()
            on_committed(commitment)

        return await trader.commit(order, on_commit)


def _bonds(trader: "Trader", commitment: "Commit") -> str:
    """The bonds of a commitment, such as "5.25 USD"."""
    from outcry.client import text

    exchange = trader.genesis.exchange
    market = exchange.markets[commitment.market]
    tokens = exchange.tokens[market.quote], exchange.tokens[market.base]
    held = zip(commitment.bonds, tokens, strict=True)
    return " and ".join(f"{text(units, token)} {token.symbol}" for units, token in held if units)


@app.command("replace", epilog="Example: outcry order replace XOM-USD 17 5 1.06")
def replace(
    options: SendOptions,
    market: MarketArgument,
    order: OrderArgument,
    size: Annotated[
        str,
        typer.Argument(help="New total size in base tokens, with the filled part."),
    ],
    price: LimitPriceArgument,
    lifetime: RestingLifetimeOption = None,
    self_trade: SelfTradeOption = "cancel-resting",
    yes: YesOption = False,
) -> None:
    """Change size and price of an open order. It keeps its place if only the size shrinks."""

    async def work(trader: "Trader") -> "Submission":
        name = await order_name(trader, market, order)
        confirm_price(await check_of_replacement(trader, market, name, size, price), yes=yes)
        wanted = market, name, size, price
        mode = chosen_self_trade(self_trade)
        return await trader.replace(*wanted, post_only=lifetime == "post-only", self_trade=mode)

    send_orders(
        work, options, otherwise=f"order {order} keeps its place, or is filled to its new size"
    )


@app.command("scale", epilog="Example: outcry order scale XOM-USD buy 50 1.00 0.91 --orders 10")
def scale(
    options: SendOptions,
    market: MarketArgument,
    side: SideArgument,
    size: Annotated[str, typer.Argument(help="Total size in base tokens.")],
    first: Annotated[str, typer.Argument(help="Price of the first order.")],
    last: Annotated[str, typer.Argument(help="Price of the last order.")],
    orders: Annotated[int, typer.Option("--orders", min=2, max=64, help="Number of orders.")] = 10,
    growth: Annotated[
        str,
        typer.Option("--growth", help="Size of the last order as a multiple of the first one's."),
    ] = "1",
    client_id: Annotated[
        str,
        typer.Option(
            "--client-id", help="Your own id for the orders, which get ID-1, ID-2 and so on."
        ),
    ] = "",
    lifetime: RestingLifetimeOption = None,
    yes: YesOption = False,
) -> None:
    """Place several limit orders at even distances between two prices, all or none.

    If one could trade at once, there are 64, or with --no-wait, each can be refused on its own.
    """
    from outcry.exchange.types.actions import Lifetime, Side

    async def work(trader: "Trader") -> "Submission":
        chosen = chosen_lifetime(lifetime) or Lifetime.GTC
        wanted = Side[side.upper()], size, first, last, orders, growth, client_id, chosen
        ladder = trader.scale(market, *wanted)
        confirm_price(await check_of(trader, *ladder), yes=yes)
        sent = await _send_together(trader, ladder) if options.wait else None
        return sent or await trader.batch(ladder)

    send_orders(work, options)


async def _send_together(trader: "Trader", orders: "list[Place]") -> "Submission | None":
    """Place all orders or none; None if the exchange cannot decide that beforehand."""
    from outcry.client import RefusedByNode
    from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Together
    from outcry.exchange.types.faults import NotTogether

    if len(orders) == ACTIONS_ITEMS_MAX:
        return None
    sent = await trader.batch([*orders, Together()])
    try:
        await trader.confirm(sent)
    except RefusedByNode as fault:
        if fault.code == NotTogether.code:
            return None
        fault.add_note(f"none of the {len(orders)} orders was placed")
        raise
    return sent


app.command("when", epilog="Example: outcry order when XOM-USD falls 0.95 sell 5")(place_when)
app.command("trail", epilog="Example: outcry order trail XOM-USD sell 5 3%")(trail)
app.command("oco", epilog="Example: outcry order oco XOM-USD sell 5 1.10 0.95")(one_cancels_other)
app.command("waiting", epilog="Example: outcry order waiting")(list_waiting)
app.command("cancel", epilog="Example: outcry order cancel XOM-USD 17")(cancel)
app.command("cancel-all", epilog="Example: outcry order cancel-all --market XOM-USD")(cancel_all)
app.command("fence", epilog="Example: outcry order fence")(fence)
app.command("cancel-after", epilog="Example: outcry order cancel-after 60")(cancel_after)


@app.command("list", epilog="Example: outcry order list --market XOM-USD --all")
def list_orders(
    options: TraderOptions,
    market: MarketOption = None,
    closed: Annotated[bool, typer.Option("--all", help="Include orders that have ended.")] = False,
    limit: LimitOption = ROWS_DEFAULT,
) -> None:
    """List the account's open orders, newest first."""
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def work() -> tuple[Rows, list[str]]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            found = await trader.orders(market, closed=closed, limit=limit)
            remarks = []
            if not options.as_json:
                remarks = await unlisted_remarks(trader, market, [item.order for item in found])
                remarks.append(await isolated_remark(trader))
            return [order_row(trader, item) for item in found], remarks

    rows, remarks = run(work)
    if options.as_json:
        print_json({"orders": rows})
        return
    columns = ["order>", "market", "side", "price>", "size>", "filled>", "status", "client id"]
    title = "orders" if closed else "open orders (--all includes those that have ended)"
    shown = [row | {"status": f"{row['status']} {row['code']}".rstrip()} for row in rows]
    print_table(title, columns, [list(row.values())[:8] for row in shown])
    for remark in filter(None, remarks):
        typer.echo(remark)
