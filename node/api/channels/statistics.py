"""Channel `statistics`: what a market did in the last 24 hours, whole, while blocks come."""

from collections.abc import Collection
from typing import Final

from outcry.answers.markets import StatisticsView
from outcry.node.api.channels.refreshed import Refreshed
from outcry.node.api.route import Services
from outcry.node.api.routes.markets import market_id
from outcry.node.api.routes.statistics import market_statistics
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate

REFRESH_INTERVAL_S: Final = 1.0  # between two readings


class StatisticsChannel(Refreshed):
    def __init__(self, services: Services) -> None:
        super().__init__(REFRESH_INTERVAL_S)
        self._services = services

    def changed(self, _block: BlockUpdate, topics: Collection[Topic]) -> Collection[Topic]:
        return topics  # without a trade, too: the day goes on, and old ones leave it

    async def whole(self, topic: Topic) -> tuple[int, StatisticsView]:
        market = market_id(self._services.node.exchange, topic.market or "")
        height, (found,) = await market_statistics(self._services, [market])
        return height, found

    async def newest(self, topic: Topic) -> tuple[int, StatisticsView]:
        return await self.whole(topic)
