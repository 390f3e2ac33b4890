"""Builds the history rows of outcome markets. Each row is final, so a snapshot adds none."""

from collections.abc import Sequence

from outcry.exchange import Event, Exchange
from outcry.features.feeds.rules import Feeds
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.service.tables import OutcomeEntryRow, PaidOutcomeRow
from outcry.features.outcomes.types.actions import ticks_of
from outcry.features.outcomes.types.events import OutcomeEnded, OutcomeFilled, OutcomePaid
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.primitives import codec
from outcry.storage import ChainRecord


class OutcomeRecorder(Recorder):
    """The recorder of fills, payouts, and each market's end."""

    def add_block(
        self, record: ChainRecord, events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[OutcomeFilled] and not by_type[OutcomePaid]:
            return record
        moves = (one for one in events if isinstance(one, OutcomeFilled | OutcomePaid))
        return record.with_rows([_entry_row(record, event) for event in moves])

    def add_state(
        self, record: ChainRecord, events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        outcomes = exchange.context.get(Outcomes)
        if outcomes is None or not outcomes.opened:
            return record
        rows = [
            PaidOutcomeRow(
                height=record.block.height,
                time_ms=record.block.time_ms,
                outcome=event.outcome,
                feed=event.feed,
                record=codec.encode(exchange.context.the(Feeds).table.find(event.feed)),
                target=event.target,
                opener=event.account,
                last_ticks=event.last_ticks,
                volume=event.volume,
            )
            for event in events
            if type(event) is OutcomeEnded
        ]
        return record.with_rows(rows)


def _entry_row(record: ChainRecord, event: OutcomeFilled | OutcomePaid) -> OutcomeEntryRow:
    names = record.block.height, record.block.time_ms, event.account, event.outcome
    if isinstance(event, OutcomePaid):
        return OutcomeEntryRow(*names, event.reason, event.yes, event.no, event.units, event.cost)
    sizes = (event.size, 0) if event.answer == "yes" else (0, event.size)
    ticks = ticks_of(event.answer, event.price) if event.is_taker else 0
    amounts = event.units, event.cost, event.fee
    return OutcomeEntryRow(*names, event.side.name.lower(), *sizes, *amounts, ticks)
