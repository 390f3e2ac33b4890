"""The warning of all commands about what a revert has undone, once for each wallet."""

from contextlib import suppress
from typing import TYPE_CHECKING

from outcry.cli.extensions import node_warnings
from outcry.cli.other_balances import quick_answer

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet

LINES_MAX = 10  # further void entries are left to `outcry proven history`
_REPEATED = "deposit", "forced_withdrawal"  # in a later block


@node_warnings.add
async def void_entries(viewer: "Viewer", wallet: "Wallet") -> list[str]:
    """A line for each void trade or payment of which the wallet was not told."""
    if not (wallet._file and wallet._file.with_name(f"{wallet._file.name}.states").is_dir()):
        return []
    from outcry.client.faults import ClientFault
    from outcry.features.proven.cli.texts import entry_row
    from outcry.features.proven.client.files import network_folder
    from outcry.features.proven.types.responses import ProvenHistory

    path = f"/v1/owners/{wallet.address}/proven/history"
    void = await quick_answer(viewer, path, ProvenHistory, only="void") or ProvenHistory([])
    entries = [one for one in void.entries if getattr(one, "movement", "") not in _REPEATED]
    file, told, lines = network_folder(wallet._file, viewer.network) / "void-blocks", [], []
    with suppress(OSError):
        told = file.read_bytes().split()
    if new := [one for one in entries if b"%d" % one.block not in told]:
        with suppress(ClientFault, OSError):
            state = await viewer.proven.status()
            lines = ["void: {what}, of {time}".format(**entry_row(state, one)) for one in new]
            lines[LINES_MAX:] = [
                "a revert has undone this, and cancelled your open proven orders; see all that is "
                "void with: outcry proven history --void"
            ]
            file.parent.mkdir(exist_ok=True)
            file.write_bytes(b" ".join(b"%d" % one.block for one in entries))
    return lines
