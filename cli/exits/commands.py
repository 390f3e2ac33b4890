"""`outcry exit`, `outcry exit-kit`: withdrawing from the vault without any node."""

import re
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from importlib import import_module
from inspect import getsource
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Any, TypeVar

import typer

from outcry.cli.connect import open_wallet, whose
from outcry.cli.exits.holdings import ExitRequest
from outcry.cli.exits.vault import (
    KIT_DEFAULT,
    OLD_KITS,
    POOL_FILE,
    UNSENT,
    KeysOption,
    NotesToOption,
    RpcOption,
    VaultOption,
    amount_text,
    folder_of,
    follow,
    notes_recipient,
    open_vault,
    paid_tokens,
    pay,
    saved_pool,
    send,
)
from outcry.cli.extensions import exit_kit_files, exit_remarks
from outcry.cli.option_groups import App
from outcry.cli.options import MAIN_ACCOUNT, WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import (
    check_folder,
    instant,
    print_json,
    print_json_line,
    print_table,
    progress,
    say,
)

if TYPE_CHECKING:
    from outcry.settlement import Chain, Exits, Payment, TokenDeployment
    from outcry.settlement.pool_exit import LastPool

T = TypeVar("T")

CLAIMS_ITEMS_MAX = 32  # paid by one command, the largest of each token; others are "not yet"
WATCH_INTERVAL_S = 15.0
_WHILE_IT_RUNS = {
    "collect": "outcry lend redeem",
    "fund": "outcry fund redeem",
    "unlock": "outcry loan take-out",
    "notes": "outcry private withdraw",
}
_REPAID = re.compile(r"all|[1-9][0-9]*")
_OWN_IMPORT = re.compile(r"^from (outcry\.[\w.]+) import (?:\([^)]*\)|.*)\n", re.MULTILINE)

app = App()


@app.command("exit", epilog="Example: outcry exit --rpc http://127.0.0.1:8545 --vault 0x...")
def take_out(
    rpc: RpcOption,
    vault: VaultOption,
    wallet: WalletOption = WALLET_DEFAULT,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show what the vault owes, and send nothing.")
    ] = False,
    notes_to: NotesToOption = "",
    repay: Annotated[
        list[str] | None,
        typer.Option(
            "--repay",
            metavar="POSITION|all",
            help="Pay this position's debt from the wallet, without asking, to get its collateral; "
            "all: each debt whose collateral is worth it. Can be repeated.",
        ),
    ] = None,
    keys: KeysOption = None,
    kit: Annotated[
        Path | None,
        typer.Option(
            "--kit",
            metavar="FOLDER",
            help="Take out only notes and loans, by an exit kit instead of the chain's old logs.",
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Withdraw everything that the wallet owns from the vault, without any node.

    Withdrawals that are ready are paid at any time; balances, private notes, collateral and lent
    money only after the exchange was stopped. If validators were silent for too long, or ignored a
    request, this command stops the exchange permanently, for all users. Otherwise it shows when
    that will be possible. It pays a debt only if you agree. For money in the proven ledger, use
    outcry state exit.
    """
    from outcry.primitives.faults import Fault

    repaid = [word.lower() for word in repay or ()]
    if not all(map(_REPAID.fullmatch, repaid)):
        raise typer.BadParameter("--repay takes the number of a position, such as 1, or all")
    opened, folder = open_wallet(wallet), folder_of(kit or KIT_DEFAULT)
    with open_vault(rpc, vault, opened.account) as exits:
        recipient = notes_recipient(exits, notes_to, opened)
        request = ExitRequest(exits, opened, recipient, keys, folder, repaid)
        run = _Run(request, rpc, saved_pool(kit) if kit else None)
        run.read()
        if run.standing.is_due and not dry_run:
            run.stop()
        run.find_payments()
        if not dry_run:
            run.send_payments()
        show = run.print_json if as_json else run.print_text
        try:
            request.find_holdings(run.saved)
            if run.standing.stopped and not dry_run:
                run.send_holdings()
        except Fault:  # what keeps the notes in has not kept the rest in: tell of that first
            if run.payments:
                show()
            raise
        show()
    for remarks in exit_remarks:
        for line in remarks(wallet):
            say(line)


class _Run:
    """One run of `outcry exit`: what is `owed`, and what was done about it."""

    def __init__(self, request: ExitRequest, rpc: str, saved: "LastPool | None") -> None:
        self.request, self.rpc, self.saved = request, rpc, saved
        self.exits, self.wallet = request.exits, request.wallet
        self.owed: list[Payment] = []
        self.done: dict[Payment, dict[str, Any]] = {}
        self.has_stopped_it = False

    def read(self) -> None:
        if self.saved is None:
            follow(self.exits)
        self.standing = self.exits.standing()

    def stop(self) -> None:
        from outcry.settlement import TransactionReverted

        # Refused if another user was faster, or if one more rollup block came: look again.
        with progress("stopping the exchange"), suppress(TransactionReverted):
            self._send(lambda chain: chain.send(self.standing.stop_data))
        self.read()
        self.has_stopped_it = self.standing.stopped

    def find_payments(self) -> None:
        self.owed += self.exits.payments()

    def send_payments(self) -> None:
        claims = [item for item in self.owed if item.way == "claim"][:CLAIMS_ITEMS_MAX]
        ready = [item for item in self.owed if self.standing.stopped and item.way != "claim"]
        if ready or claims:
            self.done |= self._send(lambda chain: pay(chain, ready + claims))

    def send_holdings(self) -> None:
        for holdings in self.request.holdings:
            holdings.prepare(self._send)
        for holdings in self.request.holdings:
            holdings.take_out(self._send)

    @property
    def payments(self) -> "list[tuple[Payment, dict[str, Any]]]":
        outcomes = [(item, self.done.get(item, UNSENT)) for item in self.owed]
        return outcomes + [
            item for holdings in self.request.holdings for item in holdings.payments()
        ]

    def print_json(self) -> None:
        fields = {"stopped": self.standing.stopped, "stoppable": self._stoppable}
        result = fields | {"payments": self._rows}
        for holdings in self.request.holdings:
            result |= holdings.for_programs()
        print_json(result)

    def print_text(self) -> None:
        if self.has_stopped_it:
            typer.echo("no rollup block came in time: the exchange is stopped now, for all users")
        cells = [
            [row["amount"], row["token"], row["from"], row["tx"] or row["refused"] or "not yet"]
            for row in self._rows
        ]
        lines = [line for holdings in self.request.holdings for line in holdings.for_people()]
        if cells:
            print_table(self.wallet.address, ["amount>", "token", "from", "paid"], cells)
        elif lines:
            typer.echo("the vault has nothing more for this wallet at present")
        elif self.saved is None:
            typer.echo("the exchange owes nothing to this wallet")
        else:
            typer.echo("this wallet has no private notes; for all else run the kit's exit.py")
        for line in lines:
            typer.echo(line)
        waiting = {_kind(item) for item, _ in self.payments} - {"claim"}
        if self._stoppable and waiting:
            named = (command for way, command in _WHILE_IT_RUNS.items() if way in waiting)
            ways = ", ".join(["outcry settlement close", *named])
            typer.echo(
                f"the exchange is not stopped. To have it pay you: {ways}. If no rollup block "
                f"comes, this command can stop it from {self._stoppable} on"
            )

    @property
    def _stoppable(self) -> str | None:
        return None if self.standing.stopped else instant(1_000 * self.standing.stoppable_s)

    @property
    def _rows(self) -> list[dict[str, Any]]:
        last = self.request.pool.last if self.request.pool else None
        tokens = paid_tokens(self.exits, last, self.owed)
        return [_payment_json(tokens, item) | outcome for item, outcome in self.payments]

    def _send(self, work: "Callable[[Chain], Awaitable[T]]") -> T:
        from outcry.settlement.faults import TransactionRefused

        try:
            return send(self.exits, self.rpc, self.wallet, work)
        except TransactionRefused as fault:
            if "insufficient funds" in fault.sentence.lower():  # usual for one who was only paid
                fault.advice = (
                    f"send coins for gas to {self.wallet.address}, or, once the exchange is "
                    "stopped, let somebody else pay for it: outcry exit-offer"
                )
            raise


@app.command("exit-kit", epilog="Example: outcry exit-kit --vault 0x... --watch")
def save_kit(
    rpc: RpcOption,
    vault: VaultOption,
    address: Annotated[
        str | None, typer.Option("--address", help="Address of the owner; default: the wallet's.")
    ] = None,
    wallet: WalletOption = WALLET_DEFAULT,
    directory: Annotated[
        Path, typer.Option("--directory", help="Folder for the kit.")
    ] = KIT_DEFAULT,
    watch: Annotated[
        bool, typer.Option("--watch", help="Save it again after each rollup block, until Ctrl-C.")
    ] = False,
    keys: KeysOption = None,
    as_json: JsonOption = False,
) -> None:
    """Save an exit kit, to withdraw your money later even without any node or this program.

    The kit is a folder with your proofs as of the last rollup block, and a program that needs only
    Python. If there are private notes, it has their public log and the proving keys, for outcry
    exit --kit. It contains no secrets, so you can keep copies anywhere.
    """
    from outcry.primitives.faults import RemoteFault

    check_folder(directory)
    owner, _ = whose(address, MAIN_ACCOUNT, wallet)
    with open_vault(rpc, vault, owner) as exits:
        follow(exits)
        _save(exits, owner, directory, keys, as_json=as_json)
        if exits.balances.annex and any(exits.balances.annex.tokens):
            say(OLD_KITS)
        while watch:
            time.sleep(WATCH_INTERVAL_S)
            saved = exits.number
            try:
                follow(exits)
                if exits.number != saved:
                    _save(exits, owner, directory, keys, as_json=as_json)
            except RemoteFault as fault:
                what = fault.sentence.partition(";")[0]
                say(f"{what}; the kit of rollup block {saved} is kept")


def program() -> str:
    """The text of `exit.py`, a single file that needs only Python."""
    return _whole("outcry.cli.exits.exit_alone")


def _whole(module: str) -> str:
    """A module's source, with each import from Outcry replaced by the imported module's source."""
    source = getsource(import_module(module))
    return _OWN_IMPORT.sub(lambda found: _whole(found[1]), source)


def _save(
    exits: "Exits", owner: bytes, directory: Path, keys: Path | None, *, as_json: bool
) -> None:
    import msgspec

    from outcry.primitives import codec
    from outcry.primitives.runtime.durable import replace_file
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.settlement.pool_exit import LastPool, PoolExit

    pool = LastPool.of(exits.balances)
    steps = [{"what": "stop the exchange", "data": "0x" + exits.standing().stop_data.hex()}]
    for payment in exits.payments():
        result = _payment_json(exits.tokens([payment.token]), payment)
        what = f"{result['amount']} {result['token']}, {result['from']}"
        steps.append({"what": what, "data": "0x" + payment.data.hex()})
    kit = {
        "vault": exits.deployment.vault,
        "chain": exits.deployment.chain_id,
        "owner": checksum_address(owner),
        "rollup": exits.number,
        "told": [exits.entries, exits.number, exits.balances.root.hex()],
        "steps": steps,
        "pool": pool is not None,
    }
    directory.mkdir(parents=True, exist_ok=True)
    if pool is not None:
        replace_file(directory.absolute() / POOL_FILE, codec.encode(pool))
    replace_file(directory.absolute() / "exit.py", program().encode())
    replace_file(directory.absolute() / "kit.json", msgspec.json.format(msgspec.json.encode(kit)))
    if pool is not None:
        for write in exit_kit_files:
            write(PoolExit(exits, pool), keys, directory.absolute())
    if as_json:
        print_json_line({"directory": str(directory), "rollup": exits.number, "steps": len(steps)})
    else:
        typer.echo(
            f"saved after rollup block {exits.number}: {len(steps) - 1} payments. To use the kit: "
            f"python {quote(str(directory / 'exit.py'))} URL"
        )


def _kind(payment: "Payment") -> str:
    """Its key in `_WHILE_IT_RUNS`."""
    return "fund" if payment.source.startswith("fund") else payment.way


def _payment_json(tokens: "dict[int, TokenDeployment]", payment: "Payment") -> dict[str, Any]:
    token = tokens[payment.token]
    return {
        "amount": amount_text(payment.units, token),
        "token": token.symbol,
        "from": payment.source,
    }
