"""The index's table of feeds that have ended."""

from typing import Final, NamedTuple

from outcry.storage import Table


class EndedFeedRow(NamedTuple):
    """The `record` of a feed that is final or void."""

    height: int
    time_ms: int
    feed: int
    record: bytes
    position: int = 0


ENDED_FEEDS: Final = Table("ended_feeds", EndedFeedRow, retention="long")
ENDED_BY_NUMBER: Final = ENDED_FEEDS.add_index("ended_feeds_by_number", "feed")

TABLES = [ENDED_FEEDS]
