"""Channel `perpetual`: the prices, funding and open interest of a perpetual market, whole."""

from outcry.features.perpetuals.service.market_routes import named_perpetual
from outcry.features.perpetuals.types.responses import PerpetualView
from outcry.node.api.channels.watched import Watched
from outcry.node.api.topics import Topic


class PerpetualChannel(Watched):
    def state(self, topic: Topic) -> PerpetualView:
        return named_perpetual(self._node.exchange, topic.market or "")
