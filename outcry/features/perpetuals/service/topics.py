"""The topics of the channels of perpetual futures."""

from outcry.features.perpetuals.service.market_routes import perpetual_id
from outcry.features.perpetuals.types.responses import Liquidations, OwnMargins, PerpetualView
from outcry.node.api.channels.topic_kind import TopicKind

TOPICS = [
    (
        "perpetual",
        TopicKind(
            ("market",),
            perpetual_id,
            (PerpetualView,),
            "The market, and the whole again if it has changed, at most once a second.",
        ),
    ),
    (
        "liquidations",
        TopicKind(
            ("market",),
            perpetual_id,
            (Liquidations,),
            "The newest 100 liquidations, newest first. Then new ones, oldest first, with a "
            "`number` of 0.",
        ),
    ),
    (
        "margin",
        TopicKind(
            ("account",),
            data=(OwnMargins,),
            about="The margins of this address, none before its first deposit. The whole comes "
            "again if a trade, a price or anything else has changed it, at most once a second.",
        ),
    ),
]
