"""Turns the events of mottos into rows of their table."""

from collections.abc import Sequence

from outcry.exchange import Event
from outcry.features.mottos.service.tables import MottoRow
from outcry.features.mottos.types import MottoSet
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.storage import ChainRecord


class MottoRecorder(Recorder):
    """The recorder of each change of a motto."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        height, time_ms = record.block.height, record.block.time_ms
        rows = [MottoRow(height, time_ms, event.account, event.text) for event in by_type[MottoSet]]
        return record.with_rows(rows)
