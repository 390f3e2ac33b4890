"""`outcry move`: following a network to the successor that its validators have named."""

from functools import partial
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import as_viewer, money_may_be_left, open_trader
from outcry.cli.opened_wallet import allows_unrecorded, open_wallet, warn_by_node
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import EvmOption, YesOption
from outcry.cli.output import confirm, if_unfinished, instant, print_json, say, waiting_may_end
from outcry.cli.wallet.everything import UnwindOption, free_everything

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet
    from outcry.client.hooks import Staying
    from outcry.client.moving import Moved
    from outcry.exchange.types.successor import Moving

app = App()


@app.command("move", epilog="Example: outcry move --evm URL")
def move(
    options: OwnerOptions,
    to: Annotated[
        str,
        typer.Option(
            "--to", metavar="URL", help="A node of the successor; default: the named one."
        ),
    ] = "",
    evm: EvmOption = "",
    yes: YesOption = False,
    unwind: UnwindOption = False,
) -> None:
    """Move your money to the network that succeeds this one.

    This closes your account, waits until the old vault has paid the wallet, and deposits that in
    the new vault. Proven balances go to the wallet. With --all it first closes positions, repays
    loans and unshields notes; otherwise positions prevent the move, and private money stays here.
    If it stops early, repeat it: it continues, and deposits nothing twice.
    """
    from outcry.cli.running import run
    from outcry.client import moving
    from outcry.client.store import store_path

    if not evm:
        raise typer.BadParameter("this needs the chain; add --evm URL, or set OUTCRY_EVM")

    opened, path = open_wallet(options.wallet), store_path(options.wallet, "move")
    with money_may_be_left():
        named = run(partial(_show_successor, options.node, opened, evm))

    async def free() -> None:
        async with open_trader(options.node, opened, evm) as old:
            async with open_trader(to or named.node, opened, evm, named.network) as new:
                await moving.check_successor(old, new)
            await free_everything(old, yes=yes)

    if unwind:
        run(free)
    staying = _find_staying(options.node, opened)
    if not yes:
        for line in _warnings(staying):
            say(line)
        confirm("Close your account here, and deposit all of it there?")

    async def work() -> "list[Moved]":
        async with (
            open_trader(options.node, opened, evm) as old,
            open_trader(to or named.node, opened, evm, named.network) as new,
        ):
            moved = await moving.move(old, new, path, say, allow_unrecorded=allows_unrecorded())
            if any(part.deposited for part in moved):
                with if_unfinished("the money has moved; to trade there: outcry wallet authorize"):
                    if sent := await new.authorize_if_new():
                        await new.confirm(sent)
            return moved

    with waiting_may_end("the same command"):
        moved = run(work)
    if options.as_json:
        result = {"network": f"0x{named.network.hex()}", "node": named.node}
        print_json(result | {"moved": moved, "staying": staying})
    else:
        _print_moved(moved, to or named.node)
        for line in _warnings(staying):
            typer.echo(line)


async def _show_successor(node: str, wallet: "Wallet", evm: str) -> "Moving":
    """Print the proven successor, and return it. Errors: `NoSuccessor`."""
    from outcry.client import moving
    from outcry.primitives.secp256k1 import checksum_address

    async with open_trader(node, wallet, evm) as old:
        named = await moving.successor(old)
    if named is None:
        raise moving.NoSuccessor("no final rollup block of this network names a successor")
    say(f"successor: network 0x{named.network.hex()}, vault {checksum_address(named.vault)}")
    say(f"this network runs until {instant(named.ends_ms)} at least")
    return named


def _find_staying(node: str, wallet: "Wallet") -> "list[Staying] | None":
    """None if that cannot be found out, which keeps no account from moving."""
    from outcry.client import moving
    from outcry.primitives.faults import Fault

    async def work(viewer: "Viewer") -> "list[Staying]":
        await warn_by_node(viewer)
        return await moving.staying(viewer, wallet)

    try:
        return as_viewer(node, work)
    except Fault as fault:
        say(f"warning {fault.code}: {fault.told()[0]}")
        return None


def _warnings(staying: "list[Staying] | None") -> list[str]:
    if staying is None:
        return ["loans stay here, and could not be read: see outcry lend status, outcry loan list"]
    lines = [f"not moved: {one.what}. To free that: {', '.join(one.commands)}" for one in staying]
    then = "to take that along: outcry move --all. After the old network's end: outcry exit"
    return [*lines, then] if lines else []


def _print_moved(moved: "list[Moved]", node: str) -> None:
    for part in moved:
        if part.deposited:
            typer.echo(f"{part.deposited} {part.token} deposited")
        if part.kept:
            typer.echo(
                f"{part.kept} {part.token} stay in the wallet: the successor cannot take them"
            )
    if not moved:
        typer.echo("nothing is left in your accounts here; for notes see: outcry private balance")
    typer.echo(f"from now on use --node {node}, and unset OUTCRY_NETWORK and OUTCRY_VAULT")
