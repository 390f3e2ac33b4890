"""The changes of an account's margin, for its value over time."""

from functools import partial

from outcry.features.perpetuals.service.tables import ENTRIES_OF_ACCOUNT, MarginEntryRow
from outcry.node.risk import Amounts, Holder, Lots
from outcry.node.risk.past import MarginChange, Reading
from outcry.storage import MARGIN_TOKEN


def margin_changes(
    reading: Reading, holder: Holder, first_ms: int
) -> tuple[list[MarginChange], int]:
    """Return the changes back to `first_ms`, newest first, and since when none is missing."""
    page = partial(reading.index.page, ENTRIES_OF_ACCOUNT, (holder.address,))
    rows, known_ms = reading.since(first_ms, page)
    cash = holder.margin_token or 0
    changes = [
        MarginChange(row.height, row.time_ms, _added(row, reading, cash), row.kind == "margin")
        for row in rows
    ]
    return changes, known_ms


def _added(row: MarginEntryRow, reading: Reading, cash: int) -> Amounts:
    """Return what an entry has added to a margin whose token is `cash`."""
    if row.size and row.market is not None:
        cost = row.size * row.price * reading.markets[row.market].tick_units
        added = Amounts({Lots(row.market): row.size, cash: -cost})
    else:
        added = Amounts({cash if row.token == MARGIN_TOKEN else row.token: row.units})
    if row.fee:
        added[cash] -= row.fee
    return added
