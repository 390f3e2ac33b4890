"""`outcry exit-settle`: giving lenders the collateral of debts that nobody paid after the end."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.exits.vault import (
    KIT_DEFAULT,
    KeysOption,
    RpcOption,
    VaultOption,
    folder_of,
    follow,
    open_vault,
    saved_pool,
    send,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption, passphrase
from outcry.cli.output import instant, print_json, print_table, progress

if TYPE_CHECKING:
    from outcry.features.loans.lib.keeper import Keeper

app = App()


@app.command("exit-settle", epilog="Example: outcry exit-settle --config node.toml")
def settle(
    rpc: RpcOption,
    vault: VaultOption,
    config: Annotated[
        Path | None,
        typer.Option(
            "--config",
            metavar="FILE",
            help="The node.toml of a former validator, whose keys read the positions.",
        ),
    ] = None,
    own: Annotated[
        bool,
        typer.Option("--own", help="Also settle the wallet's own debts, out of their collateral."),
    ] = False,
    wallet: WalletOption = WALLET_DEFAULT,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the unpaid debts, and send nothing.")
    ] = False,
    keys: KeysOption = None,
    kit: Annotated[
        Path | None,
        typer.Option(
            "--kit", metavar="FOLDER", help="Read an exit kit instead of the chain's old logs."
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Give the lenders of a stopped exchange the collateral for debts unpaid after 180 days.

    This needs the secrets of the positions. A former validator has them with --config; without it
    the command uses those that validators have published. The wallet pays for the gas and earns
    nothing. Lenders then collect with outcry exit, and so do owners what is left.
    """
    from outcry.features.loans.cli.unpaid_debts import DebtSettlement
    from outcry.settlement.loan_exit import LoanExit
    from outcry.settlement.pool_exit import LastPool, PoolExit

    saved, keeper = saved_pool(kit) if kit else None, _keeper_of(config) if config else None
    opened = open_wallet(wallet)
    with open_vault(rpc, vault, opened.account) as exits:
        if saved is None:
            follow(exits)
        last, standing = saved or LastPool.of(exits.balances), exits.standing()
        result: dict[str, Any] = {
            "stopped": standing.stopped,
            "due": None,
            "unread": 0,
            "debts": [],
        }
        if last is not None:
            way = PoolExit(exits, last)
            if saved is not None:
                way.check_current()
            if loans := LoanExit.of(way):
                settlement = DebtSettlement(exits, loans, keeper, opened if own else None)
                if standing.stopped and not dry_run:
                    folder = folder_of(kit or KIT_DEFAULT)
                    settlement.settle(lambda work: send(exits, rpc, opened, work), keys, folder)
                due_s = way.pool.settling_s()
                result["due"] = None if due_s is None else instant(1_000 * due_s)
                result |= {"unread": settlement.unread, "debts": settlement.rows()}
    if as_json:
        print_json(result)
    else:
        _print(result)


def _keeper_of(path: Path) -> "Keeper":
    """Load the watch keys of the node whose configuration is at `path`.

    Errors: `ConfigInvalid`, `WatchKeysUnusable`, those of the keystore.
    """
    from outcry.features.loans.service.keeping import keeper_from, kept_at
    from outcry.node.config import load_config
    from outcry.node.keys import load_keys

    config = load_config(path)
    given = passphrase(of="the node's keys")
    with progress("opening the node's keys"):
        return keeper_from(kept_at(config), load_keys(config.path(config.node.keystore), given))


def _print(result: dict[str, Any]) -> None:
    cells = [
        [
            f"{row['debt']} {row['token']}",
            ", ".join(f"{amount} {symbol}" for symbol, amount in row["seized"].items()),
            row["tx"] or row["refused"] or "not yet",
        ]
        for row in result["debts"]
    ]
    if cells:
        print_table("unpaid debts", ["debt>", "for the lenders", "settled"], cells)
    else:
        typer.echo("no unpaid debt is among the positions that this command can read")
    if result["unread"]:
        typer.echo(
            f"positions that it cannot read: {result['unread']}. A validator of the last set can, "
            "with --config"
        )
    if any(row["tx"] for row in result["debts"]):
        typer.echo("lenders and owners get their parts with: outcry exit")
    if not result["stopped"]:
        typer.echo("the exchange is not stopped: debts can be settled 180 days after its end")
    elif any(not (row["tx"] or row["refused"]) for row in result["debts"]):
        typer.echo(
            f"debts can be settled from {result['due']} on: repeat this command"
            if result["due"]
            else "the 180 days begin once the pool is open: repeat this command without --dry-run"
        )
