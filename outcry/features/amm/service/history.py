"""Builds the history rows of providers and sponsors."""

from collections.abc import Sequence

from outcry.exchange import Event, Exchange
from outcry.features.amm.rules import Amm
from outcry.features.amm.service.tables import CostBasisRow, LiquidityEntryRow
from outcry.features.amm.types.events import LiquidityAdded, LiquidityRemoved, PoolTransfer
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.storage import ChainRecord


class LiquidityRecorder(Recorder):
    """The recorder of all transfers between accounts and pools."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[PoolTransfer]:
            return record
        ended = {event.position: event.reason for event in by_type[LiquidityRemoved]}
        rows = [
            LiquidityEntryRow(
                height=record.block.height,
                time_ms=record.block.time_ms,
                account=event.account,
                market=event.market,
                number=event.position,
                kind=event.reason,
                token=event.token,
                units=event.units,
                ended=ended.get(event.position, ""),
            )
            for event in by_type[PoolTransfer]
        ]
        return record.with_rows(rows)

    def add_state(
        self, record: ChainRecord, events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        record = record.with_rows(_empty_payouts(record, events, exchange))
        moved = {row.number for row in record.rows_of(LiquidityEntryRow) if row.kind == "principal"}
        if not moved:
            return record
        opened = {event.position for event in events if isinstance(event, LiquidityAdded)}
        positions = exchange.context.the(Amm).positions.by_number
        rows, block = [], (record.block.height, record.block.time_ms)
        for number in sorted(moved):
            cost = positions[number].deposit if number in positions else (0, 0)
            rows.append(CostBasisRow(*block, number, *cost, int(number in opened)))
        return record.with_rows(rows)


def _empty_payouts(
    record: ChainRecord, events: Sequence[Event], exchange: Exchange
) -> list[LiquidityEntryRow]:
    """Rows for positions that rounding has left with nothing, whose end makes no transfer."""
    return [
        LiquidityEntryRow(
            height=record.block.height,
            time_ms=record.block.time_ms,
            account=event.account,
            market=event.market,
            number=event.position,
            kind="principal",
            token=exchange.markets[event.market].quote,
            units=0,
            ended=event.reason,
        )
        for event in events
        if type(event) is LiquidityRemoved and not (event.base or event.quote)
    ]
