"""The ledger's entries for a private history, as in `web/src/notes/ledger.ts`.

The account "notes" stands for notes and collateral together. Shares of the lenders and of funds
are tokens of their own, so buying and redeeming them are trades.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from itertools import groupby
from typing import Final

from msgspec.structs import replace

from outcry.answers.ledger import LedgerCategory, LedgerEntry, own_transfer
from outcry.client.amounts import text
from outcry.client.ledger.parts import LedgerPart
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.features.notes.lib.records import Kind, Movement
from outcry.features.notes.lib.tokens import note_token

_PLACE: Final = "notes"
_RECEIVED: Final[tuple[str, LedgerCategory, int]] = "private payment received", "payment", 1
_SENT: Final[tuple[str, LedgerCategory, int]] = "private payment sent", "payment", -1
_ONE_SIDED: Final[Mapping[Kind, tuple[str, LedgerCategory, int]]] = {  # with the sign
    Kind.SHIELDED: _RECEIVED,
    Kind.RECEIVED: _RECEIVED,
    Kind.PAID: _SENT,
    Kind.WITHDRAWN: _SENT,
    Kind.BORROWED: ("borrowed", "loan", 1),
    Kind.REPAID: ("repaid", "loan", -1),
    Kind.LIQUIDATED: ("collateral seized", "payment", -1),
}
_TRADE_SIGNS: Final = {
    Kind.LENT: -1,
    Kind.INVESTED: -1,
    Kind.REDEEMED: 1,
    Kind.BOUGHT: 1,
    Kind.DIVESTED: 1,
}


def private_history(
    history: Sequence[Movement], genesis: ExchangeGenesis, accounts: Container[bytes]
) -> LedgerPart:
    """Return the part for a wallet's `history`, newest first, whose owner has these accounts."""
    # A purchase of a fund's shares takes two entries of the log, and counts as the second.
    halves = {one.entry - 1 for one in history if one.kind is Kind.BOUGHT}
    entries = [
        entry
        for _, moved in groupby(history, lambda one: one.entry + (one.entry in halves))
        for entry in _Operation(list(moved), genesis).entries(accounts)
    ]
    own = {one.reference for one in entries if one.category == "internal"}

    def amend(entry: LedgerEntry) -> LedgerEntry:
        is_from_others = entry.type == "unshielding" and entry.reference not in own
        return replace(entry, category="payment") if is_from_others else entry

    return LedgerPart(entries, amend)


class _Operation:
    """The movements of one payment, trade or change of a position, the last one first."""

    def __init__(self, moved: Sequence[Movement], genesis: ExchangeGenesis) -> None:
        self._moved, self._genesis = sorted(moved, key=lambda one: one.token), genesis
        self._time_ms, self._reference = moved[0].time_ms, f"pool entry {moved[0].entry}"
        self._shares = len(genesis.tokens)  # the lenders'; those of funds have higher numbers

    def entries(self, accounts: Container[bytes]) -> Iterator[LedgerEntry]:
        if {one.kind for one in self._moved} != {Kind.PAID, Kind.RECEIVED}:  # else it pays itself
            found = (one for one in self._moved if one.kind in _ONE_SIDED and one.units)
            yield from (self._one_sided(one, accounts) for one in found)
        yield from self._trades()
        for one in self._moved:
            if one.fee:
                fee = self._entry("private fee", "fee", one.token, -one.fee)
                yield fee.with_fee(fee.sent, fee.sent_token)

    def _one_sided(self, one: Movement, accounts: Container[bytes]) -> LedgerEntry:
        kind, category, sign = _ONE_SIDED[one.kind]
        if one.kind is Kind.SHIELDED and one.token > self._shares:
            kind = "shares received"
        elif one.account in accounts:
            amount = self._money(one.token, sign * one.units)
            return own_transfer(self._time_ms, _PLACE, *amount, self._reference)
        return self._entry(kind, category, one.token, sign * one.units)

    def _trades(self) -> Iterator[LedgerEntry]:
        """One for each token that was traded for shares, each with an equal part of them."""
        token, shares, paid = self._shares, 0, list[tuple[int, int]]()
        for one in self._moved:
            if (sign := _TRADE_SIGNS.get(one.kind)) and one.token > self._shares:
                token, shares = one.token, one.units if one.kind is Kind.BOUGHT else -one.units
            elif sign and one.units:
                shares -= sign * one.shares
                paid.append((one.token, sign * one.units))
        kind, sign = ("shares bought", 1) if shares > 0 else ("shares redeemed", -1)
        for place, change in enumerate(paid):
            amount, symbol = self._money(token, (abs(shares) + place) // len(paid))
            trade = self._entry(kind, "trade", *change)
            yield trade.with_change(amount if sign > 0 else f"-{amount}", symbol)

    def _entry(self, kind: str, category: LedgerCategory, token: int, units: int) -> LedgerEntry:
        entry = LedgerEntry(self._time_ms, kind, category, _PLACE, reference=self._reference)
        return entry.with_change(*self._money(token, units))

    def _money(self, token: int, units: int) -> tuple[str, str]:
        known = note_token(self._genesis, token)
        return text(units, known), known.symbol
