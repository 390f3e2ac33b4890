"""Accounts by name or address, in every command that takes one."""

import sys
from pathlib import Path
from typing import TYPE_CHECKING

from outcry.cli.opened_wallet import open_wallet, opened_wallet, warn_by_node
from outcry.cli.options import bare, is_name, is_number
from outcry.cli.output import confirm, progress_paused, say

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import Viewer


def check_who(who: str) -> None:
    """Check the form before any node is asked.

    Errors: `InvalidKey` for a text that is neither a name nor an address.
    """
    from outcry.client import InvalidKey, parse_address

    if is_name(who):
        return
    if not bare(who).startswith("0x"):
        raise InvalidKey(
            f"{who[:60]!r} is neither a name nor an address; an address has 0x and 40 hex digits"
        )
    parse_address(who)


async def address_of(viewer: "Viewer", who: str) -> bytes:
    """The main account that provably has this name, or the one at this address.

    If the opened wallet knows the name as another account's, the user is asked.
    Errors: those of `names.account_of`; Abort.
    """
    from outcry.client import NameChanged

    name, wallet = bare(who).removeprefix("@"), opened_wallet()
    try:
        return await viewer.names.account_of(name, wallet=wallet)
    except NameChanged as changed:
        if not sys.stdin.isatty():
            raise
        with progress_paused():
            say(changed.sentence)
            confirm("Has the owner told you the new address, and do you want to use it?")
        return await viewer.names.account_of(name, wallet=wallet, accept=changed.now)


async def shown_address(viewer: "Viewer", who: str) -> bytes:
    """The same on the node's word, for an account that is only shown."""
    return await viewer.names.look_up(bare(who).removeprefix("@"))


async def receiver_of(viewer: "Viewer", who: str) -> bytes:
    """Like `address_of`, and print the address behind a name: this account receives something."""
    from outcry.primitives.secp256k1 import checksum_address

    found = await address_of(viewer, who)
    if is_name(who):
        say(f"{who.removeprefix('@')} is {checksum_address(found)}")
    return found


def shown_account(
    who: str | None, account: str, wallet: Path
) -> "Callable[[Viewer], Awaitable[tuple[bytes, int]]]":
    """A function that finds (owner, number) of the account to show: `who`, or else `account` of the
    wallet.

    Errors: those of `open_wallet`, if it has to be opened; `InvalidKey`.
    """
    wanted = who or ("" if is_number(account) else account)
    if wanted:
        check_who(wanted)
    own = b"" if wanted else open_wallet(wallet).account

    async def find(viewer: "Viewer") -> tuple[bytes, int]:
        await warn_by_node(viewer)
        return (await shown_address(viewer, wanted), 0) if wanted else (own, int(account))

    return find
