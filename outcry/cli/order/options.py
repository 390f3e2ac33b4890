"""The arguments and options of the commands about orders."""

from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.options import MarketArgument as MarketArgument
from outcry.cli.options import lifetime_in

if TYPE_CHECKING:
    from outcry.exchange.types.actions import Lifetime, SelfTrade


def _own_name(client_id: str) -> str:
    """Refuse a client id that other commands would take for an order's number."""
    if client_id.isascii() and client_id.isdigit():
        raise typer.BadParameter(
            "a client id of digits alone would be an order's number; add a letter"
        )
    return client_id


def limit_or_none(price: str | None) -> str | None:
    """A limit price; None for the words that tables show where there is none."""
    return None if price in ("market", "any") else price


def chosen_lifetime(lifetime: str | None) -> "Lifetime | None":
    """The SDK's value for the option."""
    from outcry.exchange.types.actions import Lifetime

    return None if lifetime is None else Lifetime[lifetime.replace("-", "_").upper()]


def chosen_self_trade(mode: str) -> "SelfTrade":
    """The SDK's value for the option."""
    from outcry.exchange.types.actions import SelfTrade

    return SelfTrade[mode.replace("-", "_").upper()]


OrderArgument = Annotated[str, typer.Argument(help="Number or client id of the order.")]
SideArgument = Annotated[
    Literal["buy", "sell"], typer.Argument(help="Side of the order.", case_sensitive=False)
]
SizeArgument = Annotated[str, typer.Argument(help="Size in base tokens.")]
LimitPriceArgument = Annotated[
    str, typer.Argument(help="Limit price, in quote tokens per base token.")
]
PriceArgument = Annotated[
    str | None,
    typer.Argument(
        help="Limit price, in quote tokens per base token; default: none, a market order.",
        callback=limit_or_none,
    ),
]
MarketOption = Annotated[
    str | None, typer.Option("--market", help="Only this market; default: all markets.")
]
LifetimeOption = Annotated[
    Literal["gtc", "ioc", "fok", "post-only"] | None,
    typer.Option(
        "--lifetime",
        case_sensitive=False,
        help="Good till cancelled, immediate or cancel, fill or kill, or post-only; "
        "default: gtc with a price, ioc without one.",
    ),
]
RestingLifetimeOption = Annotated[
    Literal["gtc", "post-only"] | None,
    typer.Option(
        "--lifetime",
        case_sensitive=False,
        help="Good till cancelled, or post-only: refused if it would trade at once; default: gtc.",
    ),
]
SelfTradeOption = Annotated[
    Literal["cancel-resting", "cancel-incoming", "cancel-both", "cancel-incoming-owner"],
    typer.Option("--self-trade", help="Order to cancel if this one would trade with your own."),
]
ClientIdOption = Annotated[
    str,
    typer.Option(
        "--client-id",
        help="Your own id for the order, up to 36 characters, to cancel or replace it by.",
        callback=_own_name,
    ),
]
IcebergOption = Annotated[
    str | None,
    typer.Option(
        "--iceberg", metavar="SIZE", help="Show only this much of the order in the book at a time."
    ),
]
ReduceOption = Annotated[
    bool,
    typer.Option(
        "--reduce-only",
        help="Cut a sale to the balance that is free when it is executed. In a perpetual "
        "market: only make the position smaller; the size can be all.",
    ),
]
GoodForOption = Annotated[
    float | None,
    typer.Option(
        "--good-for",
        metavar="TIME",
        parser=lifetime_in,
        help="Seconds until the order expires, or a time such as 10m; default: never.",
    ),
]
TakeProfitOption = Annotated[
    str | None,
    typer.Option(
        "--take-profit",
        metavar="PRICE",
        help="Once the order has ended, place the opposite order at this limit price.",
    ),
]
StopLossOption = Annotated[
    str | None,
    typer.Option(
        "--stop-loss",
        metavar="PRICE",
        help="Once the order has ended, place the opposite market order if the price reaches this.",
    ),
]
CommitOption = Annotated[
    bool,
    typer.Option(
        "--commit",
        help="Publish only a hash of the order until the book has closed for the auction. Keep "
        "the command running: if it ends earlier, you lose a bond of 5% of the order.",
    ),
]
