"""The topics of the channels of proven markets."""

from outcry.answers.markets import CandlesData
from outcry.features.proven.service.views import find_market
from outcry.features.proven.types.responses import ProvenBook, ProvenStatus, ProvenTrades
from outcry.node.api.channels.topic_kind import TopicKind

_WHOLE = "The whole comes again if it has changed, at most once a second."
TOPICS = [
    (
        "proven",
        TopicKind((), data=(ProvenStatus,), about=f"The status of proven markets. {_WHOLE}"),
    ),
    (
        "proven_book",
        TopicKind(
            ("market",), find_market, (ProvenBook,), f"The best 100 levels of each side. {_WHOLE}"
        ),
    ),
    (
        "proven_trades",
        TopicKind(
            ("market",),
            find_market,
            (ProvenTrades,),
            "As `trades`. A trade does not come again with a later `state`.",
        ),
    ),
    (
        "proven_candles",
        TopicKind(("market", "interval"), find_market, (CandlesData,), "As `candles`."),
    ),
]
