"""Channel `trades`: every trade of a market."""

from collections.abc import Collection, Iterator
from typing import Final

from outcry.answers.markets import TradesData, TradeView
from outcry.exchange.types.events import Filled
from outcry.node.api.channels.stateless import StatelessChannel
from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.route import Services
from outcry.node.api.routes.markets import market_id, side_text, trade_view
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update
from outcry.storage import Index, TradeRow

SNAPSHOT_TRADES: Final = 100


class TradesChannel(StatelessChannel):
    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, topic: Topic, _publish: Publish) -> Snapshot:
        market = market_id(self._services.node.exchange, topic.market or "")
        height, rows = await self._services.read(_newest, self._services.node.index, market)
        return Snapshot(height, TradesData([trade_view(row) for row in rows]))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        found: dict[int, list[TradeView]] = {}
        for event in update.events:
            if isinstance(event, Filled):
                found.setdefault(event.market, []).append(
                    TradeView(
                        number=event.trade,
                        time_ms=update.time_ms,
                        height=update.height,
                        price=event.price,
                        size=event.size,
                        side=side_text(event.side),
                        maker_order=event.maker,
                        taker_order=event.taker,
                    )
                )
        for market, trades in found.items():
            topic = Topic("trades", market=self._services.node.exchange.markets[market].symbol)
            if topic in topics:
                yield Change(topic, update.height, TradesData(trades), listed="trades")


def _newest(index: Index, market: int) -> tuple[int, list[TradeRow]]:
    """The newest trades, and a height up to which none is missing.

    The history takes whole blocks, and may get further ones while the query waits for it.
    """
    newest = index.newest()
    rows = index.trades(market, SNAPSHOT_TRADES)
    return max(newest.height if newest else 0, rows[0].height if rows else 0), rows
