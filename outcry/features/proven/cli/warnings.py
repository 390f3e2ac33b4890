"""The warning of all commands about what a revert has undone, once for each wallet."""

from contextlib import suppress
from typing import TYPE_CHECKING

from outcry.cli.other_balances import quick_answer
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet

LINES_MAX = 10  # further void entries are left to `outcry proven history`
_REPEATED = "deposit", "forced_withdrawal"  # in a later block


async def void_entries(viewer: "Viewer", wallet: "Wallet") -> list[str]:
    """A line for each void trade or payment of which the wallet was not told."""
    if not (wallet.path and wallet.store("states").path().is_dir()):
        return []
    from outcry.features.proven.cli.texts import entry_row
    from outcry.features.proven.types.responses import ProvenHistory

    path = f"/v1/owners/{wallet.address}/proven/history"
    void = await quick_answer(viewer, path, ProvenHistory, only="void") or ProvenHistory([])
    entries = [one for one in void.entries if getattr(one, "movement", "") not in _REPEATED]
    if not entries:
        return []
    from outcry.features.proven.client.session import network_store

    store, told, lines = network_store(wallet.store("states"), viewer.network), [], []
    with suppress(Fault):
        told = (store.read("void-blocks") or b"").split()
    if new := [one for one in entries if b"%d" % one.block not in told]:
        with suppress(Fault):
            state = await viewer.proven.status()
            lines = ["void: {what}, of {time}".format(**entry_row(state, one)) for one in new]
            lines[LINES_MAX:] = [
                "a revert has undone this, and cancelled your open proven orders; see all that is "
                "void with: outcry proven history --void"
            ]
            store.write("void-blocks", b" ".join(b"%d" % one.block for one in entries))
    return lines
