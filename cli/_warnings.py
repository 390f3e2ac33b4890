"""Warns in each command that opens a wallet if its owner has to act before a deadline.

A node is asked only by commands that name the account to it anyway: during a private payment the
question would reveal the payer. The other commands warn at their end, by the wallet's files.
"""

from typing import TYPE_CHECKING

from outcry.cli._output import WARNINGS, warn
from outcry.cli.extensions import node_warnings, stored_warnings

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet

_UNCHECKED: "list[Wallet]" = []  # the opened wallet, until its warnings are printed


def check_later(wallet: "Wallet | None") -> None:
    """Have this command warn about a wallet, or about none."""
    _UNCHECKED[:] = [wallet] if wallet else []


async def warn_by_node(viewer: "Viewer") -> None:
    """Print the warnings about the opened wallet, unless that was done."""
    if _UNCHECKED:
        wallet = _UNCHECKED.pop()
        warn([line for find in node_warnings for line in await find(viewer, wallet)])


def warn_at_end() -> None:
    """Print the warnings in the opened wallet's files, unless a node was asked."""
    if _UNCHECKED:
        wallet = _UNCHECKED.pop()
        warn([line for find in stored_warnings for line in find(wallet)])
    WARNINGS.clear()
