"""A ledger's cross-chain swaps: those from before the node's postings, and the details of all."""

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path

from msgspec.structs import replace

from outcry.answers.ledger import LedgerEntry
from outcry.client.amounts import plain, text
from outcry.client.ledger.parts import LedgerPart
from outcry.client.markets.known_tokens import KnownTokens
from outcry.client.viewer import Viewer
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.settings import load_chains
from outcry.features.crosschain.client.swaps import CrosschainAmount, kinds_of
from outcry.features.crosschain.types.locks import SwapLock


def lock_entries(viewer: Viewer, lock: SwapLock, address: bytes) -> Iterator[LedgerEntry]:
    """Yield the entries that a node books for the main account at `address` when a lock ends."""
    terms = lock.terms
    entry = partial(LedgerEntry, lock.ended_ms, account="0", reference=f"swap 0x{lock.id.hex()}")
    if lock.penalty:
        token, units = viewer.stake_token, lock.penalty
        if address == terms.solver:
            yield entry("bond lost", "fee").with_change(text(-units, token), token.symbol)
        else:
            yield entry("bond received", "income").with_change(text(units, token), token.symbol)
    if lock.status == "taken":
        token = viewer.known_tokens[terms.token]
        kind, sign = ("withdrawal", -1) if address == terms.owner else ("deposit", 1)
        swap = entry(f"cross-chain {kind}", "transfer")
        yield swap.with_change(text(sign * terms.units, token), token.symbol)


def swap_details(locks: Sequence[SwapLock], tokens: KnownTokens, wallet: Path | None) -> LedgerPart:
    """Return the part that names the payment and the solver's fee of each of these locks."""
    chains = {one.id: one for one in load_chains(None, wallet)}
    by_reference = {f"swap 0x{lock.id.hex()}": lock for lock in locks}

    def amend(entry: LedgerEntry) -> LedgerEntry:
        if entry.category != "transfer" or (lock := by_reference.get(entry.reference)) is None:
            return entry
        return _detailed(entry, lock, tokens, chains.get(lock.terms.chain))

    return LedgerPart(amend=amend)


def _detailed(
    entry: LedgerEntry, lock: SwapLock, tokens: KnownTokens, chain: ChainSettings | None
) -> LedgerEntry:
    """Only a confirmed payment in a listed, equal asset shows a fee. The sum stays the same."""
    terms = lock.terms
    token, asset = kinds_of(terms, tokens, chain)
    locked = CrosschainAmount.of(terms.units, token).amount
    paid = CrosschainAmount.of(int(terms.payment), asset)
    cost = locked - paid.amount if entry.sent else paid.amount - locked
    reference = f"{entry.reference} for {paid} on {chain.name if chain else terms.chain}"
    if lock.decision != "confirmed" and not lock.is_closed:
        return replace(entry, reference=f"{reference}, payment unconfirmed")
    if asset.token == token.symbol and asset.is_like_token and cost > 0:
        entry = replace(entry, received=entry.received and plain(paid.amount))
        entry = entry.with_fee(plain(cost), token.symbol)
    return replace(entry, reference=reference)
