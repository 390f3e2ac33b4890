"""The event of feeds."""

from outcry.exchange.types.events import AccountEvent
from outcry.features.feeds.types.records import FeedState
from outcry.primitives.codec import Unsigned


class FeedChanged(AccountEvent, tag=320):
    """A feed was added, or has another state or deadline. Its `account` is nobody's."""

    feed: Unsigned
    state: FeedState
    value: int | None
    next_ms: Unsigned
    reason: str
