"""The topics of the channels of proven markets."""

from outcry.features.proven.service.views import find_market
from outcry.node.api.channels.topic_kind import TopicKind

TOPICS = [
    ("proven", TopicKind(())),
    ("proven_book", TopicKind(("market",), find_market)),
    ("proven_trades", TopicKind(("market",), find_market)),
    ("proven_candles", TopicKind(("market", "interval"), find_market)),
]
