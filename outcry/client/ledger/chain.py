"""A ledger's entries from the vault's logs: transactions, exits, refunds, and early transfers."""

from __future__ import annotations

from collections import defaultdict, deque
from typing import TYPE_CHECKING, Final, Self

from msgspec.structs import replace

from outcry.answers.ledger import LedgerEntry
from outcry.client.amounts import text
from outcry.client.evm.moves import ChainMove, chain_moves

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.client.base_viewer import BaseViewer
    from outcry.client.ledger.parts import LedgerOwner

CLOCK_SKEW_MS_MAX: Final = 600_000  # a payout that is so much older than a withdrawal is another's
CREDIT_MS_MAX: Final = 86_400_000  # the logs are read from so long before the period


class VaultHistory:
    """An owner's deposits and payouts on the chain.

    `unlisted` are those that no node lists: emergency exits, refunds, and refunded deposits that
    were never credited.
    """

    def __init__(self) -> None:
        self.unlisted: list[LedgerEntry] = []
        self._unmatched: dict[LedgerEntry, deque[LedgerEntry]] = defaultdict(deque)

    @classmethod
    async def read(
        cls, viewer: BaseViewer, owner: LedgerOwner, endpoints: Sequence[str], start_ms: int
    ) -> Self:
        """Read the logs since a time; none without `endpoints`. Errors: those of `chain_moves`."""
        history, accounts = cls(), list(owner.accounts)
        if not endpoints:
            return history
        given = await viewer.account_withdrawals_to_others(accounts[0], later=True)
        places = [(one.rollup, one.index) for one in given]
        uncredited = set[int]()
        async with chain_moves(endpoints, viewer.genesis, accounts, places) as moves:
            async for move in moves:
                if move.time_ms < start_ms - CREDIT_MS_MAX:
                    break
                if move.kind == "refund" and not await _was_credited(viewer, move):
                    uncredited.add(move.number)
                entry = _entry(viewer, owner, move)
                reference = move.tx if entry.account else f"{move.tx} {entry.reference}"
                found = replace(entry, reference=reference)
                is_credited = move.kind == "deposit" and move.number not in uncredited
                if is_credited or move.kind == "withdrawal":
                    history._unmatched[_key(entry)].append(found)
                else:
                    history.unlisted.append(found)
        return history

    def amend(self, entry: LedgerEntry) -> LedgerEntry:
        """Give a deposit or a paid withdrawal its transaction. Call it for the newest first."""
        alike = self._unmatched.get(_key(entry))
        if not alike or (entry.sent and alike[0].time_ms < entry.time_ms - CLOCK_SKEW_MS_MAX):
            return entry
        return replace(entry, reference=alike.popleft().reference)

    def unmatched(self, before_ms: int) -> list[LedgerEntry]:
        """Return the deposits and withdrawals before a time that `amend` has not seen."""
        found = (one for alike in self._unmatched.values() for one in alike)
        return [one for one in found if one.time_ms < before_ms]


async def _was_credited(viewer: BaseViewer, refund: ChainMove) -> bool:
    """The vault also refunds a deposit that was credited after the last final rollup block."""
    return refund.number < (await viewer.holdings(refund.account, pnl_days=0)).entries_consumed


def _entry(viewer: BaseViewer, owner: LedgerOwner, move: ChainMove) -> LedgerEntry:
    """A move as a node would list it."""
    token, account = viewer.known_tokens[move.token], owner.accounts.get(move.account, "")
    units, reference = -move.units, f"to 0x{move.account.hex()}"
    if move.kind == "deposit":
        units, reference = move.units, f"inbox entry {move.number}"
    entry = LedgerEntry(move.time_ms, move.kind, "transfer", account, reference=reference)
    if move.fee:
        entry = entry.with_fee(text(move.fee, token), token.symbol)
    return entry.with_change(text(units, token), token.symbol)


def _key(entry: LedgerEntry) -> LedgerEntry:
    return replace(entry, time_ms=0, account="")
