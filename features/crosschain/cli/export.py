"""The rows of `outcry export` for cross-chain swaps and penalties. A lock's fee is a service's."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace

from outcry.cli.export.ledger import Entry, History, Owner
from outcry.cli.extensions import export_histories
from outcry.cli.output import say
from outcry.client import Viewer, plain
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.settings import load_chains
from outcry.features.crosschain.client.swaps import CrosschainAmount, kinds_of
from outcry.features.crosschain.types.locks import SwapLock

LOCKS_ITEMS_MAX = 10_000  # older ones are left out, with a warning
_MAIN = "0"  # no subaccount has locks


@export_histories.add
def swap_histories(owner: Owner) -> Iterator[History]:
    """The main account's swaps, as a trader or a solver."""
    for address, account in owner.accounts.items():
        if account == _MAIN:
            yield History(_entries(owner, address))


async def _entries(owner: Owner, address: bytes) -> AsyncIterator[Entry]:
    found = await owner.viewer.crosschain.lock_history(address, limit=LOCKS_ITEMS_MAX)
    if len(found) == LOCKS_ITEMS_MAX:
        say(f"warning: only the newest {LOCKS_ITEMS_MAX} cross-chain swaps are included")
    chains = {one.id: one for one in load_chains(None, owner.wallet)} if found else {}
    for lock in sorted((seen.lock for seen in found), key=lambda lock: -lock.ended_ms):
        if lock.penalty:
            yield _penalty(owner.viewer, lock, address)
        if lock.status == "taken":
            yield _swap(owner.viewer, lock, address, chains.get(lock.terms.chain))


def _penalty(viewer: Viewer, lock: SwapLock, address: bytes) -> Entry:
    amount, _, token = viewer.stake_text(lock.penalty).partition(" ")
    row = Entry(lock.ended_ms, "bond lost", _MAIN, reference=f"swap 0x{lock.id.hex()}")
    if address == lock.terms.solver:
        return replace(row, sent=amount, sent_token=token)
    return replace(row, kind="bond received", received=amount, received_token=token)


def _swap(viewer: Viewer, lock: SwapLock, address: bytes, chain: ChainSettings | None) -> Entry:
    """The row of a taken lock. Only a confirmed payment in a listed, equal asset shows a fee."""
    terms, is_owner = lock.terms, lock.terms.owner == address
    token, asset = kinds_of(terms, viewer.known_tokens, chain)
    locked = CrosschainAmount.of(terms.units, token).amount
    paid = CrosschainAmount.of(int(terms.payment), asset)
    cost = locked - paid.amount if is_owner else paid.amount - locked
    reference = f"swap 0x{lock.id.hex()} for {paid} on {chain.name if chain else terms.chain}"
    row = Entry(lock.ended_ms, "cross-chain deposit", _MAIN, reference=reference)
    if lock.decision != "confirmed" and not lock.is_closed:
        row = replace(row, reference=f"{reference}, payment unconfirmed")
    elif asset.token == token.symbol and asset.is_like_token and cost > 0:
        row = replace(row, fee=plain(cost), fee_token=token.symbol)
    if is_owner:
        row = replace(row, kind="cross-chain withdrawal")
        return replace(row, sent=plain(locked), sent_token=token.symbol)
    received = paid.amount if row.fee else locked  # with the fee, as in a trade
    return replace(row, received=plain(received), received_token=token.symbol)
