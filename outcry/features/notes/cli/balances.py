"""`outcry private balance`, `history`, `receive`, `viewing-key` and `pool`: read-only commands."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask, through_restarts
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import OwnerOptions, QueryOptions
from outcry.cli.options import WALLET_DEFAULT, JsonOption, LimitOption, WalletOption, YesOption
from outcry.cli.output import confirm, instant, print_json, print_rows, say
from outcry.features.notes.cli.shielded_wallet import (
    StatusLine,
    ViewingKeyOption,
    key_of,
    money,
    with_viewer,
    with_wallet,
)
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet
    from outcry.features.notes.lib.records import Movement

ROWS_DEFAULT = 50
_SHOWN_SIGNS = 8  # of each end of a private address in a table, after its prefix


def balance(options: OwnerOptions, viewing_key: ViewingKeyOption = "") -> None:
    """Show what your private notes hold. The node does not learn whose they are."""

    async def work(viewer: "Viewer", shielded: "ShieldedWallet") -> list[dict[str, Any]]:
        held = await shielded.balances()
        return [money(viewer, one.token, one.units) | {"notes": one.notes} for one in held]

    rows = with_wallet(options.node, key_of(options.wallet, viewing_key), work)
    if options.as_json:
        print_json({"tokens": rows})
    elif rows:
        print_rows(
            "private notes", {"token": "token", "amount": "amount>", "notes": "notes>"}, rows
        )
    else:
        typer.echo("no private notes; to get some: outcry private shield, outcry private receive")


def history(
    options: OwnerOptions,
    limit: LimitOption = ROWS_DEFAULT,
    before: Annotated[
        int | None, typer.Option("--before", min=0, help="Show entries below this number.")
    ] = None,
    viewing_key: ViewingKeyOption = "",
) -> None:
    """Show what you shielded, received, paid, withdrew, lent and borrowed, newest first."""

    async def work(viewer: "Viewer", shielded: "ShieldedWallet") -> list[dict[str, Any]]:
        found = await shielded.history()
        return [row_of(viewer, one) for one in found if before is None or one.entry < before]

    rows = with_wallet(options.node, key_of(options.wallet, viewing_key), work)
    # A payment to oneself has two rows, which --before could not tell apart.
    shown = [row for row in rows if row["entry"] >= rows[:limit][-1]["entry"]]
    if options.as_json:
        print_json({"history": shown})
    elif shown:
        columns = {"entry": "entry>", "time": "time (UTC)", "kind": "what", "amount": "amount>"}
        columns |= {"token": "token", "fee": "fee>", "other": "from or to", "memo": "memo"}
        print_rows("private history", columns, [_for_people(row) for row in shown])
    else:
        typer.echo("no private payments here")
    if len(shown) < len(rows):
        say(f"there are {len(rows) - len(shown)} older ones: add --before {shown[-1]['entry']}")


def row_of(viewer: "Viewer", moved: "Movement") -> dict[str, Any]:
    """A movement for programs; it has a fee if notes paid one."""
    from outcry.primitives.secp256k1 import checksum_address

    return {
        "entry": moved.entry,
        "time_ms": moved.time_ms,
        "kind": moved.kind.value,
        **money(viewer, moved.token, moved.units),
        "fee": money(viewer, moved.token, moved.fee)["amount"]
        if moved.spent or moved.fee
        else None,
        "account": checksum_address(moved.account) if moved.account else None,
        "payee": moved.payee.text() if moved.payee else None,
        "memo": moved.memo,
        **({"position": moved.position} if moved.position else {}),
    }


def memo_text(memo: str) -> str:
    """A stranger's memo as one line that cannot pass for more than a memo."""
    return " ".join(harmless(memo).split())


def _for_people(row: dict[str, Any]) -> dict[str, Any]:
    prefix, _, rest = (row["payee"] or "").partition("_")
    payee = rest and f"{prefix}_{rest[:_SHOWN_SIGNS]}…{rest[-_SHOWN_SIGNS:]}"
    position = "position" in row and f"position {row['position']}"
    return row | {
        "time": f"{datetime.fromtimestamp(row['time_ms'] // 1_000, UTC):%Y-%m-%d %H:%M}",
        "other": row["account"] or payee or position or None,
        "memo": memo_text(row["memo"]),
    }


def receive(
    options: OwnerOptions,
    wait: Annotated[
        bool, typer.Option("--wait", help="Then wait for the next payment, and show it.")
    ] = False,
    viewing_key: ViewingKeyOption = "",
) -> None:
    """Print the private address at which you are paid. It does not show your account.

    You need no account to be paid, and need not be online.
    """
    from outcry.features.notes.client.shielded_wallet import viewing_key_of

    key = key_of(options.wallet, viewing_key)
    address = viewing_key_of(key).address.text()

    async def work(viewer: "Viewer", line: StatusLine) -> list[dict[str, Any]]:
        # Only the proven log says which payments are old: a node could understate its length.
        history = await viewer.notes.wallet(key, progress=line).history()
        shielded, last = viewer.notes.wallet(key), history[0].entry if history else -1
        line.clear()
        typer.echo(address, err=options.as_json)
        say("waiting for a payment; Ctrl-C stops, and payments arrive all the same")
        while not (found := await through_restarts(lambda: shielded.wait_received(after=last))):
            pass
        return [row_of(viewer, moved) for moved in found]

    received = with_viewer(options.node, work) if wait else []
    if options.as_json:
        print_json({"address": address, "received": received})
        return
    if not wait:
        typer.echo(address)
    for row in received:
        memo = f', memo "{memo_text(row["memo"])}"' if row["memo"] else ""
        when = f"in entry {row['entry']} at {instant(row['time_ms'])}"
        typer.echo(f"received {row['amount']} {row['token']} {when}{memo}")


def viewing_key(
    wallet: WalletOption = WALLET_DEFAULT, yes: YesOption = False, as_json: JsonOption = False
) -> None:
    """Print a key that reads all your private notes and payments, and cannot spend them.

    Its holder uses it with --viewing-key. To show only one payment: outcry private show.
    """
    from outcry.features.notes.client.shielded_wallet import viewing_key_of

    say("warning: this key shows all your private payments, future ones too, and cannot be revoked")
    if not yes:
        confirm("Print it?")
    key = viewing_key_of(open_wallet(wallet))
    if as_json:
        print_json({"address": key.address.text(), "viewing_key": key.text()})
    else:
        typer.echo(key.text())


def pool(options: QueryOptions) -> None:
    """Show what is public: what all notes hold together, what may leave today, and the fees."""
    from outcry.features.notes.client.faults import NoPool

    async def work(viewer: "Viewer") -> dict[str, Any]:
        view = await viewer.notes.pool()
        if view.keys is None:
            raise NoPool
        rows = []
        for held in view.tokens:
            carried = view.carrier.fees[held.token] if view.carrier else None
            units = {"hidden": held.hidden, "may_leave": held.may_leave, "network_fee": held.fee}
            amounts = {
                name: None if value is None else money(viewer, held.token, value)["amount"]
                for name, value in (units | {"payment_fee": carried}).items()
            }
            rows.append({"token": held.symbol, **amounts})
        return {"entries": view.entries, "ceremony": view.keys.ceremony, "tokens": rows}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    columns = {"token": "token", "hidden": "in notes>", "may_leave": "withdrawable today>"}
    columns |= {"network_fee": "fee to shield>", "payment_fee": "fee to pay>"}
    print_rows(f"the pool, after {result['entries']} entries", columns, result["tokens"])
    if result["ceremony"] is None:
        typer.echo("its keys are for development: anybody can forge notes")
    else:
        typer.echo(f"its keys come from the ceremony {result['ceremony']}")
