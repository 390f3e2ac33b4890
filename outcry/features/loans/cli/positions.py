"""`outcry loan list`, `open`, `add`, `borrow`, `repay` and `take-out`: a wallet's positions."""

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import OwnerOptions
from outcry.cli.options import OnlyTokenArgument
from outcry.cli.output import print_json, print_rows, say
from outcry.cli.whole_balance import check_token
from outcry.features.loans.cli.operations import dealt_row, position_row, print_dealt
from outcry.features.notes.cli import shielded_wallet
from outcry.features.notes.cli.shielded_wallet import SpendOptions

if TYPE_CHECKING:
    from outcry.client import Dealt, ShieldedWallet, Viewer

WARNING_HEALTH_PERCENT = 110  # a position with less gets a warning

CollateralArgument = Annotated[str, typer.Argument(help="Collateral token: ETH or BTC.")]
SomeArgument = Annotated[str, typer.Argument(help="Amount in tokens, such as 1.5, or all.")]
PositionOption = Annotated[
    int | None,
    typer.Option("--position", min=1, help="Its number, if the wallet has several positions."),
]


def list_(options: OwnerOptions, viewing_key: shielded_wallet.ViewingKeyOption = "") -> None:
    """Show your positions. One is liquidated if its health falls below 100%."""
    rows = shielded_wallet.with_wallet(
        options.node, shielded_wallet.key_of(options.wallet, viewing_key), _positions
    )
    if options.as_json:
        print_json({"positions": rows})
    elif rows:
        _print_positions(rows)
    else:
        typer.echo("no positions; to open one: outcry loan open")


def open_(
    options: SpendOptions,
    fee_token: Annotated[
        str | None,
        typer.Option(metavar="TOKEN", help="Token for the fee; default: collateral you hold."),
    ] = None,
) -> None:
    """Open an empty position; a note pays the fee. Validators can read it, but not whose it is."""

    async def work(viewer: "Viewer", shielded: "ShieldedWallet", _line: object) -> dict[str, Any]:
        opened = await shielded.open_position(fee_token=fee_token, fee_max=options.fee_max)
        return position_row(viewer, (await viewer.loans()).token, opened)

    result = shielded_wallet.with_sending_wallet(
        options, open_wallet(options.wallet), work, "a position"
    )
    if options.as_json:
        print_json(result)
    else:
        typer.echo(f"position {result['position']} is open")
        say("to add collateral to it: outcry loan add AMOUNT TOKEN")


def add(
    options: SpendOptions,
    amount: SomeArgument,
    token: CollateralArgument,
    position: PositionOption = None,
) -> None:
    """Add notes to a position as collateral. The fee comes on top.

    Validators see the amount. If it is the one that you shielded, they know whose position it is:
    so add a smaller, round one.
    """

    def change(shielded: "ShieldedWallet") -> "Awaitable[Dealt]":
        return shielded.add_collateral(token, amount, position=position, fee_max=options.fee_max)

    _change(change, options)


def borrow(
    options: SpendOptions,
    amount: Annotated[str, typer.Argument(help="Amount of the lent token, such as 1000.")],
    token: OnlyTokenArgument = None,
    position: PositionOption = None,
) -> None:
    """Borrow notes, until the debt is 70% of the collateral. At 80% the position is liquidated.

    A debt is counted in shares, which began at one dollar and grow with the interest. Their number
    is rounded to three digits, and sent in parts of 1, 2 or 5 times a power of ten, each with a
    fee. Everybody sees these, so a single one hides best. If the command stops early, repeat it: it
    borrows only what is left.
    """

    def change(shielded: "ShieldedWallet") -> "Awaitable[Dealt]":
        return shielded.borrow(amount, position=position, fee_max=options.fee_max)

    _change(change, options, token)


def repay(
    options: SpendOptions,
    amount: Annotated[str, typer.Argument(help="Amount of the lent token, such as 500, or all.")],
    token: OnlyTokenArgument = None,
    position: PositionOption = None,
) -> None:
    """Repay a debt from your notes; rounded and sent like a loan. The fees come on top."""

    def change(shielded: "ShieldedWallet") -> "Awaitable[Dealt]":
        return shielded.repay(amount, position=position, fee_max=options.fee_max)

    _change(change, options, token)


def take_out(
    options: SpendOptions,
    amount: SomeArgument,
    token: CollateralArgument,
    position: PositionOption = None,
) -> None:
    """Turn collateral into a note again, as far as the debt allows. The fee comes out of it."""

    def change(shielded: "ShieldedWallet") -> "Awaitable[Dealt]":
        return shielded.take_out(token, amount, position=position, fee_max=options.fee_max)

    _change(change, options)


def _change(
    change: "Callable[[ShieldedWallet], Awaitable[Dealt]]",
    options: SpendOptions,
    lent: str | None = None,
) -> None:
    """Make a change, and show the position after it. `lent` is the lent token as typed."""
    from outcry.client.faults import ClientFault

    async def work(viewer: "Viewer", shielded: "ShieldedWallet", _line: object) -> dict[str, Any]:
        if lent is not None:
            check_token(lent, (await viewer.loans()).symbol)
        dealt = await change(shielded)
        try:
            after = (await _positions(viewer, shielded))[dealt.movements[-1].position - 1]
        except ClientFault as fault:  # after an error the user would make the change again
            say(f"warning: it is done, but the position cannot be shown: {fault.told()[0]}")
            after = None
        return dealt_row(viewer, dealt) | {"position": after}

    result = shielded_wallet.with_sending_wallet(
        options, open_wallet(options.wallet), work, "this change of a position"
    )
    if options.as_json:
        print_json(result)
    else:
        print_dealt(result)
        if result["position"]:
            _print_positions([result["position"]])


async def _positions(viewer: "Viewer", shielded: "ShieldedWallet") -> list[dict[str, Any]]:
    lent = (await viewer.loans()).token
    return [position_row(viewer, lent, one) for one in await shielded.positions()]


def _print_positions(rows: list[dict[str, Any]]) -> None:
    columns = {"position": "position>", "held": "pledges", "worth": "worth>", "debt": "debt>"}
    columns |= {"health": "health>", "borrowable": "can borrow>", "liquidations": "liquidated>"}
    print_rows(f"private positions, in {rows[0]['token']}", columns, list(map(_for_people, rows)))
    for row in rows:
        name, health = f"position {row['position']}", row["health_percent"]
        if health is not None and health < WARNING_HEALTH_PERCENT:
            say(f"warning: {name} is liquidated below 100%; add collateral, or repay")
        if row["is_exposed"]:
            say(f"warning: everybody can read {name}; for a private one: outcry loan open")


def _for_people(row: dict[str, Any]) -> dict[str, Any]:
    held = ", ".join(f"{amount} {symbol}" for symbol, amount in row["pledges"].items())
    health, times = row["health_percent"], row["liquidations"]
    return row | {
        "held": held or None,
        "health": None if health is None else f"{health}%",
        "liquidations": f"{times} times" if times > 1 else "once" if times else None,
    }
