"""The index's rows of ended feeds, which outlast the feeds in the state."""

from collections.abc import Iterable, Sequence
from typing import Final

from outcry.exchange import Event, Exchange
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.service.tables import EndedFeedRow
from outcry.features.feeds.types.events import FeedChanged
from outcry.features.feeds.types.records import Feed
from outcry.node.execution.recorder import Recorder
from outcry.primitives import codec
from outcry.storage import ChainRecord

FEED_BYTES_MAX: Final = 8_192  # more than the schema of a feed allows


class FeedRecorder(Recorder):
    """The recorder of each feed's end."""

    def add_state(
        self, record: ChainRecord, events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        feeds = exchange.context.get(Feeds)
        if feeds is None or not feeds.table.places:
            return record
        changed = dict.fromkeys([one.feed for one in events if type(one) is FeedChanged])
        return _with_ended(record, map(feeds.table.find, changed))

    def add_snapshot(self, record: ChainRecord, exchange: Exchange) -> ChainRecord:
        feeds = exchange.context.get(Feeds)
        return _with_ended(record, feeds.table if feeds else ())

    def wants_checkpoint(self, record: ChainRecord, _exchange: Exchange) -> bool:
        """Whether a feed has ended, so that its result has a proof at once."""
        return bool(record.rows_of(EndedFeedRow))


def _with_ended(record: ChainRecord, feeds: Iterable[Feed]) -> ChainRecord:
    block = record.block.height, record.block.time_ms
    rows = [EndedFeedRow(*block, one.number, codec.encode(one)) for one in feeds if one.has_ended]
    return record.with_rows(rows)


def stored_feed(record: bytes) -> Feed:
    """The feed in a row of the index."""
    return codec.decode(Feed, record, bytes_max=FEED_BYTES_MAX)
