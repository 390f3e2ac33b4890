"""`outcry exit`, `outcry exit-kit`: taking out all of a wallet's money without any node."""

import re
import time
from importlib import import_module
from inspect import getsource
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import whose
from outcry.cli.exits.holdings import ExitRequest
from outcry.cli.exits.tables import ReplayOption, TableOption, TableSources
from outcry.cli.exits.vault import (
    KIT_DEFAULT,
    OLD_KITS,
    POOL_FILE,
    KeysOption,
    NotesToOption,
    RpcOption,
    VaultOption,
    folder_of,
    follow,
    money_text,
    notes_recipient,
    open_vault,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import MAIN_ACCOUNT, WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import check_folder, print_json_line, say, waiting_may_end
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.cli.exits.kit import Kit
    from outcry.settlement import Exits

WATCH_INTERVAL_S = 15.0
_REPAID = re.compile(r"all|[1-9][0-9]*")
_OWN_IMPORT = re.compile(r"^from (outcry\.[\w.]+) import (?:\([^)]*\)|.*)\n", re.MULTILINE)

app = App()


@app.command("exit", epilog="Example: outcry exit --evm http://127.0.0.1:8545 --vault 0x...")
def take_out(
    rpc: RpcOption,
    vault: VaultOption = "",
    wallet: WalletOption = WALLET_DEFAULT,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the payments and their cost, and send nothing.")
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
            help="An exit kit of any release. It replaces --vault, and the vault's old logs.",
        ),
    ] = None,
    table: TableOption = "",
    replay: ReplayOption = False,
    dust: Annotated[
        bool,
        typer.Option("--dust", help="Also take out amounts of a millionth of a token or less."),
    ] = False,
    force: Annotated[
        bool,
        typer.Option("--force", help="Also demand your money from proven states that are open."),
    ] = False,
    as_json: JsonOption = False,
) -> None:
    """Withdraw everything that the wallet owns, without any node.

    Withdrawals that are ready are paid at any time; balances, proven balances, private notes,
    collateral and lent money only after the exchange was stopped. If validators were silent for too
    long, or ignored a request, this command stops the exchange permanently, for all users. If the
    vault has a grace period, the first run only announces that, and says when to come back. It
    shows the cost first, pays a debt only if you agree, and ends with what is left. You can
    interrupt and repeat it.
    """
    repaid = [word.lower() for word in repay or ()]
    if not all(map(_REPAID.fullmatch, repaid)):
        raise typer.BadParameter("--repay takes the number of a position, such as 1, or all")
    if not (vault or kit):
        raise typer.BadParameter("give the vault's address with --vault, or an exit kit with --kit")
    saved = _load(kit, vault) if kit else None
    opened, folder = open_wallet(wallet), folder_of(kit or KIT_DEFAULT)
    with open_vault(rpc, saved.vault if saved else vault, opened.account) as exits:
        from outcry.cli.exits.report import ExitReport
        from outcry.cli.exits.run import ExitRun

        recipient = notes_recipient(exits, notes_to, opened)
        request = ExitRequest(
            exits, rpc, opened, recipient, keys, folder, repaid, takes_dust=dust, may_force=force
        )
        with request.connections, waiting_may_end("the same command"):
            run = ExitRun(request, kit, saved, TableSources(table, replay, folder))
            run.show_cost()
            if not dry_run:
                run.take_out()
            run.assess_losses()
        report = ExitReport(run, is_dry=dry_run)
        (report.print_json if as_json else report.print_text)()
    request.raise_failure()


def _load(path: Path, vault: str) -> "Kit | None":
    """Read a kit. If the vault is known without it, a damaged kit.json is only reported."""
    from outcry.cli.exits.kit import Kit
    from outcry.cli.faults import KitUnusable
    from outcry.client import parse_address

    try:
        kit = Kit.load(path)
    except KitUnusable as fault:
        if not vault:
            raise
        say(f"{fault.sentence}, so the chain is read instead")
        return None
    if vault and parse_address(vault) != parse_address(kit.vault):
        raise KitUnusable(f"the kit is for the vault {kit.vault}, not for {vault}")
    return kit


@app.command("exit-kit", epilog="Example: outcry exit-kit --vault 0x... --watch")
def save_kit(
    rpc: RpcOption,
    vault: VaultOption,
    address: Annotated[
        str | None, typer.Option("--address", help="Address of the owner; default: the wallet's.")
    ] = None,
    wallet: WalletOption = WALLET_DEFAULT,
    directory: Annotated[Path, typer.Option("--dir", help="Folder for the kit.")] = KIT_DEFAULT,
    watch: Annotated[
        bool, typer.Option("--watch", help="Save it again after each rollup block, until Ctrl-C.")
    ] = False,
    keys: KeysOption = None,
    table: TableOption = "",
    replay: ReplayOption = False,
    as_json: JsonOption = False,
) -> None:
    """Save an exit kit, to withdraw your money later even without any node or this program.

    The kit is a folder with your proofs as of the last rollup block, and a program that needs only
    Python. For outcry exit --kit it also has the public log of private notes, the addresses of the
    wallet's proven states, and the proving keys. It contains no secrets, so you can keep copies
    anywhere.
    """
    from outcry.primitives.faults import RemoteFault

    check_folder(directory)
    owner, _ = whose(address, MAIN_ACCOUNT, wallet)
    with open_vault(rpc, vault, owner) as exits:
        follow(exits, TableSources(table, replay, directory))
        _save(exits, owner, wallet, directory, keys, as_json=as_json)
        if exits.balances.annex and any(exits.balances.annex.tokens):
            say(OLD_KITS)
        saved = exits.number
        while watch:
            time.sleep(WATCH_INTERVAL_S)
            try:
                follow(exits, TableSources(replay=replay, kit=directory))
                if exits.number != saved:
                    _save(exits, owner, wallet, directory, keys, as_json=as_json)
                    saved = exits.number
            except RemoteFault as fault:
                what = fault.sentence.partition(";")[0]
                say(f"{what}; the kit of rollup block {saved} is kept")


def program() -> str:
    """The text of `exit.py`, a single file that needs only Python."""
    return _whole("outcry.cli.exits.exit_alone", set())


def _whole(module: str, copied: set[str]) -> str:
    """A module's source, with the source of each module of Outcry in place of its first import."""
    if module in copied:
        return ""
    copied.add(module)
    source = getsource(import_module(module))
    return _OWN_IMPORT.sub(lambda found: _whole(found[1], copied), source)


def _save(
    exits: "Exits", owner: bytes, wallet: Path, directory: Path, keys: Path | None, *, as_json: bool
) -> None:
    import msgspec

    from outcry.cli.exits.exit_alone import ANNOUNCING
    from outcry.cli.exits.kit import KIT_FILE, Kit, KitStep
    from outcry.cli.exits.report import payments_text
    from outcry.primitives import codec
    from outcry.primitives.evm.balance_table import TABLE_FILE
    from outcry.primitives.runtime.durable import replace_file
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.settlement.pool_exit import LastPool, PoolExit
    from outcry.settlement.tables.files import keep_fallback

    pool = LastPool.of(exits.balances)
    standing, payments = exits.standing(), list(exits.payments())
    steps = [KitStep("stop the exchange", "0x" + standing.stop_data.hex())]
    if standing.announce_data:
        steps.insert(0, KitStep(ANNOUNCING, "0x" + standing.announce_data.hex()))
    for payment in payments:
        money = money_text(payment.units, exits.tokens([payment.token])[payment.token])
        steps.append(KitStep(f"{money}, {payment.source}", "0x" + payment.data.hex()))
    kit = Kit(
        vault=exits.deployment.vault,
        chain=exits.deployment.chain_id,
        owner=checksum_address(owner),
        rollup=exits.number,
        steps=steps,
        told=(exits.entries, exits.number, exits.balances.root.hex()),
        pool=pool is not None,
        unchecked=exits.rebuild.unchecked,
    )
    directory.mkdir(parents=True, exist_ok=True)
    if pool is not None:
        replace_file(directory.absolute() / POOL_FILE, codec.encode(pool))
    keep_fallback(exits.rebuild, directory.absolute() / TABLE_FILE)
    replace_file(directory.absolute() / TABLE_FILE, exits.rebuild.table().encode())
    replace_file(directory.absolute() / "exit.py", program().encode())
    replace_file(directory.absolute() / KIT_FILE, msgspec.json.format(msgspec.json.encode(kit)))
    for keep in CliPart.gather(lambda part: part.exit_kit_ledgers):
        keep(exits, wallet, directory.absolute())
    if pool is not None:
        for write in CliPart.gather(lambda part: part.exit_kit_files):
            write(PoolExit(exits, pool), keys, directory.absolute())
    if as_json:
        print_json_line({"directory": str(directory), "rollup": exits.number, "steps": len(steps)})
    else:
        typer.echo(
            f"saved after rollup block {exits.number}: {payments_text(len(payments))}. "
            f"To use the kit: python {quote(str(directory / 'exit.py'))} URL"
        )
