"""The commands that place, follow and cancel orders in proven markets."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any, Literal

import typer

from outcry.cli.connect import as_trader, finish, say_done, sending_may_end
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import EvmOption, LimitOption, MarketArgument, span
from outcry.cli.order.options import SideArgument, chosen_lifetime
from outcry.cli.order.price_check import YesOption, confirm_price
from outcry.cli.output import print_json, progress, say
from outcry.features.proven.cli.advice import proven_advice
from outcry.features.proven.cli.reports import ROWS_DEFAULT, Rows, show_rows
from outcry.features.states.cli.shared_options import (
    ORDER_BITS_MAX,
    CancellationFeeOption,
    CancelledArgument,
    ExpiresOption,
    OrderFeeOption,
    PriceArgument,
    SizeArgument,
    cancelled_number,
)

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.proven.client import ProvenSubmission

_COLUMNS = "order> market side price> size> filled> void> state reason"
_CHECK = "Before you repeat it, check: outcry proven orders --all"

_Order = Annotated[
    int | None, typer.Argument(min=0, max=2**ORDER_BITS_MAX - 1, help="The order's id.")
]
_Until = Annotated[
    Literal["open", "matched", "committed", "proved", "final"],
    typer.Option("--until", help="Wait until the order has reached this state."),
]

app = App()


@dataclass(frozen=True)
class _OrderOptions(OwnerOptions):
    lifetime: Annotated[
        Literal["gtc", "ioc", "fok", "post-only"] | None,
        typer.Option(
            case_sensitive=False,
            help="Good till cancelled, immediate or cancel, fill or kill, or post-only; "
            "default: gtc.",
        ),
    ] = None
    expires: ExpiresOption = ""
    max_fee: OrderFeeOption = None
    until: _Until = "open"
    yes: YesOption = False
    evm: EvmOption = ""


@app.command(
    "order", epilog="Example: outcry proven order XOM-USD buy 20 1.05 --lifetime ioc --until final"
)
def place(
    options: _OrderOptions,
    market: MarketArgument,
    side: SideArgument,
    size: SizeArgument,
    price: PriceArgument,
) -> None:
    """Place a sealed order in a proven market."""
    span_s = span(options.expires) if options.expires else None

    async def work(trader: "Trader") -> Rows:
        from outcry.exchange.types.actions import Lifetime

        send = trader.proven.buy if side == "buy" else trader.proven.sell
        lifetime = chosen_lifetime(options.lifetime) or Lifetime.GTC
        confirm_price(await trader.proven.check_price(market, side, size, price), yes=options.yes)
        with progress("placing the order"):
            sent = await send(
                market, size, price, lifetime=lifetime, good_for_s=span_s, max_fee=options.max_fee
            )
        await finish(trader, sent, wait=True)
        say(f"order {sent.order} is placed")
        return await _follow(trader, sent, options.until)

    with sending_may_end(_CHECK), proven_advice():
        show_rows(options, "orders", _COLUMNS, as_trader(options, work, options.evm))


@app.command("orders", epilog="Example: outcry proven orders 7 --until final")
def orders(
    options: OwnerOptions,
    order: _Order = None,
    closed: Annotated[bool, typer.Option("--all", help="Also those that left the book.")] = False,
    until: _Until = "open",
    limit: LimitOption = ROWS_DEFAULT,
) -> None:
    """List your open orders in proven markets, or follow one.

    An order is open while it is in the book. Then it is matched, committed, proved and final; or
    closed without a trade; or void after a revert.
    """
    if order is None and until != "open":
        raise typer.BadParameter("--until follows one order; give its id")

    async def work(trader: "Trader") -> Rows:
        from outcry.features.proven.cli.texts import order_row

        if order is not None:
            return await _follow(trader, order, until)
        state = await trader.proven.status()
        found = await trader.proven.orders(closed=closed, limit=limit)
        return [order_row(state, one) for one in found]

    show_rows(options, "orders", _COLUMNS, as_trader(options, work))


@app.command("cancel", epilog="Example: outcry proven cancel 7")
def cancel(
    options: OwnerOptions,
    order: CancelledArgument,
    binding: Annotated[
        str, typer.Option(metavar="TOKEN", help="Have it proved, for a fee in this token.")
    ] = "",
    max_fee: CancellationFeeOption = "0",
    evm: EvmOption = "",
) -> None:
    """Cancel orders in proven markets.

    That is free, but colluding validators could fill them until an hour after their expiry. With
    --binding they cannot, once the cancellation is final.
    """
    number = cancelled_number(order)

    async def work(trader: "Trader") -> dict[str, Any]:
        if binding:
            sent = await trader.proven.revoke(number, token=binding, max_fee=max_fee)
        else:
            sent = await trader.proven.cancel(number)
        return await finish(trader, sent, wait=True)

    with sending_may_end(_CHECK), proven_advice():
        result = as_trader(options, work, evm if binding else "")
    if options.as_json:
        print_json(result)
    else:
        say_done(
            result, "cancelled all proven orders" if number is None else f"cancelled order {order}"
        )
    if binding:
        say("this binds the validators once it is final: outcry proven history")


async def _follow(trader: "Trader", order: "ProvenSubmission | int", until: _Until) -> Rows:
    from outcry.features.proven.cli.texts import order_row

    with progress(f"waiting until the order is {until}"):
        found = await trader.proven.wait(order, until)
    return [order_row(await trader.proven.status(), found)]
