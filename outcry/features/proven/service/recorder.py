"""Builds the index's rows of the proven ledger."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from outcry.exchange import Event, Exchange
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.candles import candle_rows
from outcry.features.proven.service.tables import (
    ProvenBlockRow,
    ProvenEntryRow,
    ProvenOrderEnd,
    ProvenOrderRow,
    indexed_account,
)
from outcry.features.proven.service.unlisted import token_rows
from outcry.features.proven.service.views import earlier_states, ledger_of
from outcry.features.proven.types.events import (
    ProvenBlockChanged,
    ProvenClosed,
    ProvenFilled,
    ProvenMoved,
    ProvenPlaced,
)
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.primitives import codec
from outcry.storage import ChainRecord

_ENTRIES: Final = ProvenFilled, ProvenMoved
_RECORDED: Final = *_ENTRIES, ProvenPlaced, ProvenClosed, ProvenBlockChanged


class ProvenRecorder(Recorder):
    """The recorder of orders, fills, movements, candles, and the states of blocks."""

    def add_block(
        self, record: ChainRecord, events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not any(map(by_type.get, _RECORDED)):
            return record
        height, _ = at = record.block.height, record.block.time_ms
        orders = [_order_row(one, *at) for one in by_type[ProvenPlaced]]
        entries = [_entry_row(one, *at) for one in events if isinstance(one, _ENTRIES)]
        ends = [
            ProvenOrderEnd(one.state_account, one.order, one.reason, height)
            for one in by_type[ProvenClosed]
        ]
        blocks = [
            ProvenBlockRow(one.block, one.state, height) for one in by_type[ProvenBlockChanged]
        ]
        return record.with_rows([*orders, *entries, *ends, *blocks])

    def add_state(
        self, record: ChainRecord, events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        """In the block that adopts a successor, all rows are still those of the old state."""
        has_trades = any(
            isinstance(row, ProvenEntryRow) and row.lots for row in record.feature_rows
        )
        if has_trades and (ledger := ledger_of(exchange)):
            candles = candle_rows(events, ledger.terms.markets, record.block.time_ms)
            record = record.with_rows(list(candles))
        record = record.with_rows(list(token_rows(events, exchange)))
        earlier = sum(one.height < exchange.height for one in earlier_states(exchange))
        return _with_indexed_accounts(record, earlier)

    def add_snapshot(self, record: ChainRecord, exchange: Exchange) -> ChainRecord:
        if (ledger := ledger_of(exchange)) is None:
            return record
        height, cut = exchange.height, ledger.backlog.cut
        blocks = [ProvenBlockRow(one.serial, one.state, height) for one in cut]
        record = record.with_rows([*_open_orders(ledger, height), *blocks])
        return _with_indexed_accounts(record, len(earlier_states(exchange)))


def _with_indexed_accounts(record: ChainRecord, earlier: int) -> ChainRecord:
    if not (earlier and record.feature_rows):
        return record
    rows = [
        row._replace(account=indexed_account(row.account, earlier))
        if isinstance(row, ProvenOrderRow | ProvenEntryRow | ProvenOrderEnd)
        else row
        for row in record.feature_rows
    ]
    return replace(record, feature_rows=rows)


def _order_row(event: ProvenPlaced, height: int, time_ms: int) -> ProvenOrderRow:
    named = event.account, event.state_account, event.order, event.symbol
    limit = int(event.side), event.ticks, event.lots
    return ProvenOrderRow(height, time_ms, *named, *limit, event.until_s)


def _entry_row(event: ProvenFilled | ProvenMoved, height: int, time_ms: int) -> ProvenEntryRow:
    fields = height, time_ms, event.account, event.state_account, event.block, codec.encode(event)
    if isinstance(event, ProvenMoved):
        return ProvenEntryRow(*fields)
    trade = ("", 0) if event.is_maker else (event.symbol, event.trade)
    return ProvenEntryRow(*fields, event.order, event.lots, *trade)


def _open_orders(ledger: ProvenLedger, height: int) -> Iterator[ProvenOrderRow]:
    """The orders in the books, without a time. If all fills of one are final, it has no block."""
    last = {
        (one.slot.account, one.slot.rank): block.serial
        for block in ledger.backlog.blocks
        for one in block.draft.slots
        if one.slot.is_order
    }
    for taken in ledger.sequencer.open_orders():
        order, key = taken.order, (taken.order.account, taken.rank)
        market = ledger.sequencer.terms.markets[ledger.sequencer.market_of(order)]
        side, price, lots = market.limit(order)
        fields = ledger.owners[order.account], *key, market.symbol, int(side), price, lots
        yield ProvenOrderRow(height, 0, *fields, order.until, lots - taken.lots, last.get(key, 0))
