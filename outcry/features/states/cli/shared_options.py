"""The arguments and options that `outcry state` and `outcry proven` have in common."""

from contextlib import suppress
from typing import Annotated

import typer

from outcry.cli.whole_balance import is_all
from outcry.primitives.text.numerals import ungrouped

ORDER_BITS_MAX = 56  # a longer number: wrong use

AmountArgument = Annotated[str, typer.Argument(help="Amount in tokens, such as 12.5, or all.")]
PayeeOption = Annotated[
    str,
    typer.Option("--to", metavar="ACCOUNT", help="The payee's address, or its account's number."),
]
PaymentFeeOption = Annotated[
    str | None,
    typer.Option(
        help="The highest fee in the proven ledger, in tokens; default: 1% of the amount."
    ),
]
ForceOption = Annotated[
    bool, typer.Option("--force", help="Demand the whole balance through the contract.")
]
SizeArgument = Annotated[
    str, typer.Argument(help="Size in base tokens, such as 0.5, or all to sell what is free.")
]
PriceArgument = Annotated[
    str, typer.Argument(help="The worst price that you accept, before the fee.")
]
ExpiresOption = Annotated[
    str,
    typer.Option(
        "--good-for",
        metavar="TIME",
        help="Time until it expires, such as 2h; default: a day, or a minute with ioc or fok.",
    ),
]
OrderFeeOption = Annotated[
    str | None, typer.Option(help="The highest fee, in percent; default: 1.")
]
CancelledArgument = Annotated[str, typer.Argument(help="Number of the order, or all.")]
CancellationFeeOption = Annotated[
    str, typer.Option(help="The highest fee for a binding cancellation, in tokens.")
]


def cancelled_number(order: str) -> int | None:
    """The order to cancel; None for all. Errors: BadParameter."""
    if is_all(order):
        return None
    with suppress(ValueError):
        if 0 <= (number := int(ungrouped(order))) < 1 << ORDER_BITS_MAX:
            return number
    raise typer.BadParameter("give either an order's number, or all")


def check_withdrawal(amount: str, *, force: bool) -> None:
    """Raise BadParameter if `--force` is to take only a part."""
    if force and not is_all(amount):
        raise typer.BadParameter("--force takes only all; give that as the amount")
