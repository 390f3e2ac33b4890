"""The running totals of fees, recorded once a day: a day's fees are the difference of two.

The ledger's totals in `node.accounting.fee_income` cannot serve here: they are pruned, and have
only what was paid to two accounts.
"""

from collections.abc import Sequence
from typing import NamedTuple

import msgspec

from outcry.exchange import Event, Exchange
from outcry.features.marketdata.service.faults import DayNotRecorded
from outcry.features.marketdata.service.tables import OPENING_FEES_BY_TIME, OpeningFeesRow
from outcry.node.execution.recorder import Recorder, begins_period
from outcry.storage import DAY_MS, ChainRecord, Index


class FeeSplit(NamedTuple):
    """The recipients' units of the fees in one token. `traders` includes what is owed to them."""

    traders: int = 0
    validators: int = 0
    fund: int = 0
    company: int = 0


Totals = dict[int, FeeSplit]  # by token


def current_totals(exchange: Exchange) -> Totals:
    """Return the totals after the newest block."""
    fees = exchange.fees.statistics()
    return {
        token: FeeSplit(
            fees.traders[token] + fees.waiting[token],
            fees.validators[token],
            fees.fund[token],
            fees.company[token],
        )
        for token, units in enumerate(fees.collected)
        if units
    }


def opening_totals(index: Index, day_ms: int) -> Totals:
    """Read the totals with which a day began. Errors: `DayNotRecorded`."""
    rows = index.rows_after(OPENING_FEES_BY_TIME, (day_ms, 0), 1)
    if not rows or rows[0].before_ms >= day_ms:
        raise DayNotRecorded("this node has no record of that day; ask a node that has recorded it")
    return msgspec.json.decode(rows[0].totals, type=Totals)


class OpeningFeesRecorder(Recorder):
    """The recorder of the totals after each day's first block."""

    def add_state(
        self, record: ChainRecord, _events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        if not begins_period(exchange, DAY_MS):
            return record
        totals = msgspec.json.encode(current_totals(exchange))
        return record.with_rows(
            [OpeningFeesRow(exchange.time_ms, exchange.context.before_ms, totals)]
        )
