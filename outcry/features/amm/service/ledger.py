"""The ledger's entries for providers and sponsors. Conversions are there as trades.

A position stays its owner's, so its principal moves to the place "pool" and back. What the pool
has traded meanwhile is unrealised until liquidity is removed, and then becomes one trade.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, groupby
from typing import Final

from msgspec.structs import replace

from outcry.answers.ledger import LedgerCategory, LedgerEntry, own_transfer
from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules import Amm
from outcry.features.amm.service.tables import (
    BASES_OF_POSITION,
    ENTRIES_OF_ACCOUNT,
    PRINCIPAL_OF_POSITION,
    LiquidityEntryRow,
)
from outcry.features.amm.types.events import PoolTransfer
from outcry.node.accounting.reading import Entries, LedgerReading
from outcry.node.accounting.source import LedgerSource, PostingRules
from outcry.node.risk.holdings import Holding

_PLACE: Final = "pool"
_Meaning = tuple[str, LedgerCategory]
_RECEIVED: Final[Mapping[str, _Meaning]] = {
    "principal": ("liquidity removed", "internal"),
    "fees": ("liquidity fees", "income"),
    "rewards": ("liquidity reward", "income"),
    "cover": ("cover received", "income"),
    "move": ("pool price move", "income"),
    "forfeit": ("forfeit", "income"),
    "reward_funding": ("reward returned", "payment"),
    "cover_funding": ("cover returned", "payment"),
}
_SENT: Final[Mapping[str, _Meaning]] = {
    "principal": ("liquidity added", "internal"),
    "move": ("pool price move", "fee"),
    "reward_funding": ("reward funded", "payment"),
    "cover_funding": ("cover funded", "payment"),
    "shares": ("fund shares bought", "payment"),
    "ticket_fee": ("ticket fee", "fee"),
}


class LiquiditySource(LedgerSource):
    """The entries from the table of transfers between accounts and pools."""

    def rules(self) -> PostingRules:
        return {PoolTransfer: None}

    def entries(self, reading: LedgerReading) -> Iterator[Entries]:
        return (_entries(reading, address) for address in reading.accounts)

    def unrealised(
        self, reading: LedgerReading, exchange: Exchange, account: Account, held: Sequence[Holding]
    ) -> Iterator[Holding]:
        positions = exchange.context.the(Amm).custody.positions(account)
        costs = [_booked(reading, it.pool.book.market, it.number, it.deposit) for it in positions]
        return chain((one for one in held if one.place == _PLACE), *costs)


def _booked(
    reading: LedgerReading, market: int, number: int, deposit: tuple[int, int]
) -> Iterator[Holding]:
    """The negative of what entries have put into an open position."""
    terms, rows = (
        reading.markets[market],
        reading.index.page(BASES_OF_POSITION, (number,), 1, reading.as_of + 1),
    )
    cost = (rows[0].base, rows[0].quote) if rows else deposit
    for token, units in zip((terms.base, terms.quote), cost, strict=True):
        yield Holding(_PLACE, f"{terms.symbol} position {number}", token, -units)


def _entries(reading: LedgerReading, address: bytes) -> Entries:
    rows = reading.rows(ENTRIES_OF_ACCOUNT, address)
    for height, of_block in groupby(rows, lambda row: row.height):
        principal: dict[int, list[LiquidityEntryRow]] = {}  # by position
        for row in of_block:
            if row.kind == "principal":
                principal.setdefault(row.number, []).append(row)
            if not row.units:
                continue
            yield height, (entry := _payment(reading, row))
            if row.kind == "principal":
                moved = reading.money(row.token, -row.units)
                yield height, own_transfer(row.time_ms, _PLACE, *moved, entry.reference)
        for of_position in principal.values():
            yield from ((height, entry) for entry in _results(reading, of_position))


def _payment(reading: LedgerReading, row: LiquidityEntryRow) -> LedgerEntry:
    meaning = (_RECEIVED if row.units > 0 else _SENT)[row.kind]
    where = reading.accounts[row.account], reading.markets[row.market].symbol
    reference = f"position {row.number} {row.ended}".strip() if row.number else ""
    entry = LedgerEntry(row.time_ms, *meaning, *where, reference=reference)
    return entry.with_change(*reading.money(row.token, row.units))


def _realised(reading: LedgerReading, rows: Sequence[LiquidityEntryRow]) -> Counter[int] | None:
    """What a position has paid out in one block beyond its cost; None if that is unknown."""
    last, page, net = rows[0], reading.index.page, Counter[int]()
    market = reading.markets[last.market]
    bases = page(BASES_OF_POSITION, (last.number,), 2, last.height + 1)
    if not bases and not last.ended:  # earlier releases recorded none, and resized no position
        return net
    is_new = bases[0].is_new if bases else any(row.units < 0 for row in rows)
    if len(bases) <= 1 and not is_new:
        if not (deposits := page(PRINCIPAL_OF_POSITION, (last.number,), 2, last.height)):
            return None
        rows = [*rows, *deposits]
    for sign, basis in zip((1, -1), bases, strict=False):
        net.update({market.base: sign * basis.base, market.quote: sign * basis.quote})
    for row in rows:
        net[row.token] += row.units
    return net


def _results(reading: LedgerReading, rows: Sequence[LiquidityEntryRow]) -> list[LedgerEntry]:
    last = rows[0]
    where, reference = (_PLACE, reading.markets[last.market].symbol), f"position {last.number}"
    entry = LedgerEntry(last.time_ms, "position result", "trade", *where, reference=reference)
    if (net := _realised(reading, rows)) is None:
        return [replace(entry, category="unrecorded")]
    changes = [reading.money(*one) for one in sorted(net.items()) if one[1]]
    if +net and -net:
        return [entry.with_change(*changes[0]).with_change(*changes[1])]
    return [replace(entry, category="payment").with_change(*one) for one in changes]  # rounding
