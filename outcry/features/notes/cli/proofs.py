"""`outcry private show`, `check` and `association`: proofs of one payment, or of an origin."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.output import instant, print_json, say
from outcry.features.notes.cli.balances import memo_text
from outcry.features.notes.cli.shielded_wallet import (
    KeysOption,
    StatusLine,
    ViewingKeyOption,
    key_of,
    money,
    read_file,
    text_of,
    with_viewer,
    with_wallet,
)

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.notes.client.checks import ShownOrigin, ShownPayment
    from outcry.features.notes.lib.association import AssociationSet

LIST_BYTES_MAX = 128 << 20  # a longer file with accounts: wrong use

EntryArgument = Annotated[int, typer.Argument(min=0, help="Its number in outcry private history.")]
ProofArgument = Annotated[str, typer.Argument(help="The proof that you were shown, or its file.")]
ListArgument = Annotated[
    Path,
    typer.Argument(metavar="LIST", help="A file with the address of one account on each line."),
]

association = App(
    help="Prove that a withdrawal comes from one of the accounts on a list, and not from which.",
    no_args_is_help=True,
    epilog="Example: outcry private association show 17 accounts.txt",
)


def show(options: OwnerOptions, entry: EntryArgument, viewing_key: ViewingKeyOption = "") -> None:
    """Print the proof of one payment that you made or got, such as an accountant wants.

    It shows time, amount, payee and memo, and nothing else of your notes. For a trade with a fund
    it shows your private address, and the account that the money came from.
    """
    proof = with_wallet(
        options.node, key_of(options.wallet, viewing_key), lambda _, shielded: shielded.show(entry)
    )
    if options.as_json:
        print_json({"entry": entry, "proof": proof})
    else:
        typer.echo(proof)
        say("anybody can check it with: outcry private check")


def check(options: QueryOptions, proof: ProofArgument) -> None:
    """Check the proof of a payment against the pool's log. You need no wallet."""
    from outcry.primitives.secp256k1 import checksum_address

    text = text_of(proof)

    async def work(viewer: "Viewer", line: StatusLine) -> dict[str, Any]:
        paid = await viewer.notes.check_payment(text, progress=line)
        result: dict[str, Any] = {"payee": paid.payee, "memo": paid.memo, "by_payer": paid.by_payer}
        if paid.kind != "payment":
            result["origin"] = checksum_address(paid.origin) if paid.origin else None
            result["proceeds"] = [money(viewer, *part) for part in paid.proceeds]
        return _entry_of(viewer, paid) | result

    result = with_viewer(options.node, work)
    if options.as_json:
        print_json(result)
        return
    if result["kind"] != "payment":
        proceeds = " + ".join(f"{one['amount']} {one['token']}" for one in result["proceeds"])
        lines = {"proceeds": proceeds, "owner": result["payee"], "origin": result["origin"] or "-"}
        _print_true(result, lines)
        return
    lines = {"paid to": result["payee"], "memo": memo_text(result["memo"]) or "-"}
    _print_true(result, lines)
    if not result["by_payer"]:
        typer.echo(
            "this is a payee's proof. From a payer it does not show that the payee got the money: "
            "a payer has one that does"
        )


@association.command(
    "show", epilog="Example: outcry private association show 17 accounts.txt > origin.txt"
)
def show_origin(
    options: OwnerOptions,
    entry: EntryArgument,
    listed: ListArgument,
    keys: KeysOption = None,
    viewing_key: ViewingKeyOption = "",
) -> None:
    """Print the proof that an account on the list had shielded the money of your withdrawal."""
    accounts = _accounts_in(listed)
    key = key_of(options.wallet, viewing_key)
    proof = with_wallet(
        options.node, key, lambda _, shielded: shielded.show_origin(entry, accounts), keys
    )
    if options.as_json:
        print_json({"entry": entry, "proof": proof})
    else:
        typer.echo(proof)
        say("anybody who has the list can check it with: outcry private association check")


@association.command(
    "check", epilog="Example: outcry private association check origin.txt accounts.txt"
)
def check_origin(options: QueryOptions, proof: ProofArgument, listed: ListArgument) -> None:
    """Check that an account on the list had shielded a withdrawal's money. You need no wallet."""
    from outcry.primitives.secp256k1 import checksum_address

    text, accounts = text_of(proof), _accounts_in(listed)

    async def work(viewer: "Viewer", line: StatusLine) -> dict[str, Any]:
        taken = await viewer.notes.check_origin(text, accounts, progress=line)
        account = checksum_address(taken.account) if taken.account else None
        result = {"account": account, "listed": len(accounts.accounts)}
        return _entry_of(viewer, taken) | result

    result = with_viewer(options.node, work)
    if options.as_json:
        print_json(result)
    else:
        origin = f"an account on the list of {result['listed']}"
        _print_true(result, {"paid to": result["account"], "origin": origin})


def _entry_of(viewer: "Viewer", shown: "ShownPayment | ShownOrigin") -> dict[str, Any]:
    amount = money(viewer, shown.token, shown.units)
    return {"entry": shown.entry, "time_ms": shown.time_ms, "kind": shown.kind, **amount}


def _print_true(result: dict[str, Any], more: dict[str, str]) -> None:
    typer.echo(f"true: entry {result['entry']} of the pool's log is this {result['kind']}")
    lines = {"time": instant(result["time_ms"]), "amount": f"{result['amount']} {result['token']}"}
    for name, value in (lines | more).items():
        if value:
            typer.echo(f"{name:<9} {value}")


def _accounts_in(path: Path) -> "AssociationSet":
    """Read an association set from a file of addresses.

    Errors: `ListUnusable`; BadParameter, exit code 2.
    """
    from outcry.features.notes.lib.association import AssociationSet

    return AssociationSet.parse(read_file(path, LIST_BYTES_MAX))
