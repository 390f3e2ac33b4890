"""`outcry crosschain watch`: reminders of open swaps, without a key of their traders."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.account_names import address_of
from outcry.cli.connect import as_trader, as_viewer
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import ChainsOption
from outcry.cli.output import print_json_line, say

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.features.crosschain.client.reminders import SwapReminder

WATCH_INTERVAL_S = 30.0

app = App()


@app.command("watch", epilog="Example: outcry crosschain watch alice --message")
def watch(
    options: OwnerOptions,
    addresses: Annotated[
        list[str] | None,
        typer.Argument(metavar="[ADDRESS]...", help="Addresses or names; default: the wallet's."),
    ] = None,
    message: Annotated[
        bool, typer.Option("--message", help="Also send direct messages, from this wallet.")
    ] = False,
    once: Annotated[bool, typer.Option("--once", help="Look once, and end.")] = False,
    chains: ChainsOption = None,
) -> None:
    """Warn of swaps that stay open, and before a trader's turn ends."""
    import trio

    from outcry.cli.chat.terminal.rooms import device_file
    from outcry.features.crosschain.client.chains.settings import load_chains
    from outcry.features.crosschain.client.reminders import SwapReminders
    from outcry.primitives.faults import Fault

    if message and not addresses:
        raise typer.BadParameter("--message writes to other accounts; give their addresses")
    listed = load_chains(chains, options.wallet)
    shown, sent = SwapReminders(listed), SwapReminders(listed)

    async def look(viewer: "Viewer", sender: "Trader | None", address: bytes) -> None:
        found = await viewer.crosschain.pending_locks(address)
        locks = [seen for seen in found if seen.lock.terms.trader == address]
        for reminder in shown.due(locks):
            _show(reminder, options)
            shown.told(reminder)
        if sender and message:
            for reminder in sent.due(locks):
                await sent.send(reminder, sender, device_file(sender, options.wallet))

    async def work(viewer: "Viewer", sender: "Trader | None" = None) -> None:
        own = [sender.address] if sender else []
        watched = [await address_of(viewer, who) for who in addresses or ()] or own
        if not once:
            say(f"looking every {WATCH_INTERVAL_S:g} s, until Ctrl-C")
        while True:
            faults = []
            for address in watched:
                try:
                    await look(viewer, sender, address)
                except Fault as fault:
                    say(f"0x{address.hex()}: {fault.code}: {fault}")
                    faults.append(fault)
            if once and faults:
                raise faults[0]
            if once:
                return
            await trio.sleep(WATCH_INTERVAL_S)

    if addresses and not message:
        as_viewer(options.node, work)
    else:
        as_trader(options, lambda trader: work(trader, trader))


def _show(reminder: "SwapReminder", options: OwnerOptions) -> None:
    ids = {"lock": f"0x{reminder.lock.hex()}", "trader": f"0x{reminder.trader.hex()}"}
    if options.as_json:
        print_json_line(reminder._asdict() | ids)
    else:
        typer.echo(f"{ids['trader']}: {reminder.text}")
