"""`outcry order cancel | cancel-all | fence | cancel-after`: cancelling orders."""

from typing import Annotated

import typer

from outcry.cli._connect import send
from outcry.cli._option_groups import SendOptions
from outcry.cli.order.options import MarketArgument, MarketOption, OrderArgument


def cancel(
    options: SendOptions,
    market: MarketArgument,
    order: OrderArgument,
    scaled: Annotated[
        bool,
        typer.Option(
            "--scaled", help="Cancel all orders that `scale` placed under this client id."
        ),
    ] = False,
) -> None:
    """Cancel one order, open or waiting for a price, by its number or client id."""
    name = order_name(order)
    send(
        lambda trader: (
            trader.cancel_scaled(market, order) if scaled else trader.cancel(market, name)
        ),
        f"{'all orders of' if scaled else 'order'} {order} in {market.upper()} cancelled",
        options,
    )


def cancel_all(options: SendOptions, market: MarketOption = None) -> None:
    """Cancel all orders, including those that wait for a price, in one market or in all.

    The orders of an isolated position are those of its --subaccount.
    """
    send(
        lambda trader: trader.cancel_all(market),
        f"all orders {'in all markets' if market is None else f'in {market.upper()}'} cancelled",
        options,
        is_urgent=True,
    )


def fence(options: SendOptions) -> None:
    """Cancel all orders, and all requests of this trading key that are not executed yet."""
    send(
        lambda trader: trader.fence(),
        "all orders cancelled; earlier requests of this key will not be executed",
        options,
        is_urgent=True,
    )


def cancel_after(
    options: SendOptions,
    seconds: Annotated[
        float, typer.Argument(min=0, help="Seconds, from 5 to 86400; 0 switches it off.")
    ],
) -> None:
    """Cancel all orders after a time, unless you repeat the command before (dead man's switch)."""
    send(
        lambda trader: trader.cancel_after(seconds),
        f"all orders will be cancelled in {seconds:g} s unless you repeat this"
        if seconds
        else "switched off",
        options,
    )


def order_name(order: str) -> int | str:
    """An order's number, or its client id."""
    return int(order) if order.isascii() and order.isdigit() else order
