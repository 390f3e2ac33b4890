"""The ledger's entries for perpetual futures: profits, losses, funding and fees.

A trade there buys no token. Margin is a part of its account, so moving it has no entry.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from outcry.answers.ledger import LedgerCategory, LedgerEntry
from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.features.perpetuals.service.tables import ENTRIES_OF_ACCOUNT, MarginEntryRow
from outcry.features.perpetuals.types.events import MarginMoved
from outcry.node.accounting.reading import Entries, LedgerReading
from outcry.node.accounting.source import LedgerSource, PostingRules
from outcry.node.risk.holdings import Holding
from outcry.storage import MARGIN_TOKEN

_TYPES: Final = {  # if money came, and if it went; all other kinds are trades
    "funding": ("funding received", "funding paid"),
    "debt": ("debt cancelled",) * 2,
    "profit share": ("shared loss",) * 2,
    "socialised": ("shared loss",) * 2,
}


class MarginSource(LedgerSource):
    """The entries from the history of margins."""

    def rules(self) -> PostingRules:
        return {MarginMoved: None}

    def entries(self, reading: LedgerReading) -> Iterator[Entries]:
        return (_entries(reading, address) for address in reading.accounts)

    def unrealised(
        self,
        _reading: LedgerReading,
        exchange: Exchange,
        account: Account,
        _held: Sequence[Holding],
    ) -> list[Holding]:
        clearing = None if exchange.perpetuals is None else exchange.perpetuals.clearing
        if clearing is not None and (margin := clearing.margins.get(account)) is not None:
            units = margin.value() - margin.cash
            return [Holding("margin", "open positions and their funding", clearing.token, units)]
        return []


def _entries(reading: LedgerReading, address: bytes) -> Entries:
    proceeds = 0  # of a sale of collateral, whose row follows
    for row in reading.rows(ENTRIES_OF_ACCOUNT, address):
        if row.kind == "collateral" and row.units > 0:
            proceeds = row.units
        elif row.kind == "collateral":
            sale = _entry(reading, row, "collateral sale", "trade", row.units)
            yield row.height, sale.with_change(*reading.money(MARGIN_TOKEN, proceeds))
            proceeds = 0
        elif (row.units and row.kind != "margin") or (row.size and row.kind != "trade"):
            kind = _TYPES.get(row.kind, ("realised profit", "realised loss"))[row.units < 0]
            yield row.height, _entry(reading, row, kind, "futures", row.units)
        if row.fee:
            fee = _entry(reading, row, "futures fee", "futures fee", -row.fee)
            yield row.height, fee.with_fee(fee.sent, fee.sent_token)


def _entry(
    reading: LedgerReading, row: MarginEntryRow, kind: str, category: LedgerCategory, units: int
) -> LedgerEntry:
    market = "" if row.market is None else reading.markets[row.market].symbol
    reference = f"margin entry {row.position}"
    if row.market is not None and row.size:
        size, price = reading.size(row.market, abs(row.size)), reading.price(row.market, row.price)
        reference += f": {row.kind}, {'buy' if row.size > 0 else 'sell'} {size} at {price}"
    account = reading.accounts[row.account]
    entry = LedgerEntry(row.time_ms, kind, category, account, market, reference=reference)
    return entry.with_change(*reading.money(row.token, units))
