"""Quick reading of an account's unfinished swaps, for commands that are about something else.

The feature's types are loaded only if there is a swap, and no node can make these functions fail.
"""

from contextlib import suppress
from typing import TYPE_CHECKING, Any

import msgspec

from outcry.cli.other_balances import quick_answer
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet
    from outcry.features.crosschain.client.answers import SeenLock
    from outcry.features.crosschain.client.journal import SwapEntry

PAGES_MAX = 4  # further locks are left out


async def told_locks(viewer: "Viewer", address: bytes) -> "list[SeenLock]":
    """The locks for which an account may have to act, by one node's word."""
    path, after = f"/v1/accounts/0x{address.hex()}/locks", None
    found: dict[bytes, SeenLock] = {}
    for _ in range(PAGES_MAX):
        answer = await quick_answer(viewer, path, dict[str, Any], after=after)
        if not (answer and answer.get("locks")):
            break
        from outcry.features.crosschain.client.answers import seen_lock
        from outcry.features.crosschain.types.responses import PendingLocks

        try:
            page = msgspec.convert(answer, PendingLocks)
        except UNDECODABLE:
            break
        told = (seen_lock(one.record, page.clock, viewer.network) for one in page.locks)
        found |= {seen.lock.id: seen for seen in told if seen and address in seen.lock.pending_for}
        if (after := page.next) is None:
            break
    return list(found.values())


def stored_swaps(wallet: "Wallet") -> "dict[bytes, SwapEntry]":
    """The trader's readable entries in a wallet's journal by their ids, of all networks."""
    store, found = wallet.store("crosschain"), {}
    with suppress(Fault):
        for key in store.names():
            from outcry.features.crosschain.client.journal import SwapEntry

            with suppress(Fault, ValueError):
                if (entry := store.get(key, SwapEntry)) and entry.terms.trader == wallet.account:
                    found[bytes.fromhex(key)] = entry
    return found
