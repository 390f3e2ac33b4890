"""Channel `margin`: an account's margin and positions, whole. It warns of a liquidation: `health`
changes with the mark, also if nothing is traded."""

from msgspec.structs import replace

from outcry.features.perpetuals.service.margin_routes import own_margins
from outcry.features.perpetuals.types.responses import OwnMargins
from outcry.node.api.channels.watched import Watched
from outcry.node.api.texts import unhexed
from outcry.node.api.topics import Topic


class MarginChannel(Watched):
    def state(self, topic: Topic) -> OwnMargins:
        """No margins until the account and perpetual markets are there: one can wait for both."""
        exchange, address = self._node.exchange, unhexed(topic.account or "")
        if exchange.perpetuals is None or exchange.accounts.get(address) is None:
            return OwnMargins([])
        return own_margins(exchange, address)

    def essence(self, state: OwnMargins) -> object:
        return [replace(margin, height=0) for margin in state.margins]
