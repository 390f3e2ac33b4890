"""Channel `liquidations`: all lots that accounts lose in a market for lack of margin."""

from collections.abc import Collection, Iterator
from typing import Final

from outcry.features.perpetuals.service.margin_history import liquidation_rows
from outcry.features.perpetuals.service.market_routes import liquidation_view, perpetual_id
from outcry.features.perpetuals.service.tables import LIQUIDATIONS_OF_MARKET, LiquidationRow
from outcry.features.perpetuals.types.responses import Liquidations, LiquidationView
from outcry.node.api.channels.stateless import StatelessChannel
from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.route import Services
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update
from outcry.storage import Index

SNAPSHOT_LIQUIDATIONS: Final = 100


class LiquidationsChannel(StatelessChannel):
    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, topic: Topic, _publish: Publish) -> Snapshot:
        node, symbol = self._services.node, topic.market or ""
        market = perpetual_id(node.exchange, symbol)
        height, rows = await self._services.read(_newest, node.index, market)
        return Snapshot(height, Liquidations(symbol, [liquidation_view(row) for row in rows]))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        found: dict[int, list[LiquidationView]] = {}
        for row in liquidation_rows(update.events, update.height, update.time_ms):
            found.setdefault(row.market, []).append(liquidation_view(row))
        for market, views in found.items():
            symbol = self._services.node.exchange.markets[market].symbol
            topic = Topic("liquidations", market=symbol)
            if topic in topics:
                data = Liquidations(symbol, views)
                yield Change(topic, update.height, data, listed="liquidations")


def _newest(index: Index, market: int) -> tuple[int, list[LiquidationRow]]:
    """The newest liquidations up to a height that is read before them."""
    newest = index.newest()
    height = 0 if newest is None else newest.height
    rows = index.page(LIQUIDATIONS_OF_MARKET, (market,), SNAPSHOT_LIQUIDATIONS, height_max=height)
    return height, rows
