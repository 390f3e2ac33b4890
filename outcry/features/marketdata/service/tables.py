"""The index's table of the fee totals at the start of each day."""

from typing import Final, NamedTuple

from outcry.storage import Table


class OpeningFeesRow(NamedTuple):
    """The fees since the genesis after a day's first block, which followed one at `before_ms`.

    `totals` are `fee_totals.Totals` in JSON, because they may exceed 64 bits.
    """

    time_ms: int
    before_ms: int
    totals: bytes
    position: int = 0


OPENING_FEES: Final = Table("opening_fees", OpeningFeesRow, retention="forever")
OPENING_FEES_BY_TIME: Final = OPENING_FEES.add_index("opening_fees_by_time", "time_ms")

TABLES = [OPENING_FEES]
