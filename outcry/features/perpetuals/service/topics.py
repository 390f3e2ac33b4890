"""The topics of the channels of perpetual futures."""

from outcry.features.perpetuals.service.market_routes import perpetual_id
from outcry.node.api.channels.topic_kind import TopicKind

TOPICS = [
    ("perpetual", TopicKind(("market",), perpetual_id)),
    ("liquidations", TopicKind(("market",), perpetual_id)),
    ("margin", TopicKind(("account",))),
]
