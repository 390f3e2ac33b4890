"""The base class by which a feature adds its own rows to the index."""

from collections.abc import Sequence
from functools import cache

from outcry.exchange import Event, Exchange
from outcry.features.parts.data import DataPart
from outcry.node.execution.history import Events
from outcry.storage import ChainRecord


class Recorder:
    """Extends the records that the core has built. It has no state, and does no I/O."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], _by_type: Events, /
    ) -> ChainRecord:
        """The record of an executed block, with the rows for the feature's events.

        A block without any events may be left out.
        """
        return record

    def add_state(
        self, record: ChainRecord, _events: Sequence[Event], _exchange: Exchange, /
    ) -> ChainRecord:
        """The record of an executed block, with the rows that need the state after it."""
        return record

    def wants_checkpoint(self, _record: ChainRecord, _exchange: Exchange, /) -> bool:
        """Whether validators sign this block's root, too. All of them have to answer alike."""
        return False

    def add_snapshot(self, record: ChainRecord, _exchange: Exchange, /) -> ChainRecord:
        """The first record of a node that joins from a snapshot, with the feature's open items."""
        return record


def begins_period(exchange: Exchange, period_ms: int) -> bool:
    """Whether the newest block is the first one of its period, such as an hour or a day."""
    return exchange.context.before_ms // period_ms != exchange.time_ms // period_ms


@cache
def recorders() -> Sequence[Recorder]:
    """The recorders of all features."""
    return DataPart.gather(lambda part: part.recorders)
