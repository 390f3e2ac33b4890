"""The channels of proven markets. An owner's events come on the channel `account`."""

from collections.abc import Callable, Collection, Iterator
from functools import partial

from outcry.answers.markets import CandlesData
from outcry.features.proven.service import history, views
from outcry.features.proven.service.candles import newest_candles
from outcry.features.proven.service.tables import TRADES_OF_MARKET
from outcry.features.proven.types.events import ProvenFilled
from outcry.features.proven.types.responses import (
    ProvenBook,
    ProvenStatus,
    ProvenTrades,
    ProvenTradeView,
)
from outcry.node.api.channels.book import STREAM_LEVELS
from outcry.node.api.channels.candles import CandlesChannel
from outcry.node.api.channels.stateless import StatelessChannel
from outcry.node.api.channels.trades import SNAPSHOT_TRADES
from outcry.node.api.channels.watched import Watched
from outcry.node.api.hub import Change, Channel, Publish, Snapshot
from outcry.node.api.route import Services
from outcry.node.api.routes.markets import candle_views
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update


class ProvenChannel(Watched):
    """The state's terms, condition and pending blocks, whole."""

    def state(self, _topic: Topic) -> ProvenStatus:
        return views.status_view(self._node.exchange, self._node.time_ms())

    def essence(self, state: ProvenStatus) -> object:
        return state.operated


class ProvenBookChannel(Watched):
    """The best levels of a proven market, whole."""

    def state(self, topic: Topic) -> ProvenBook:
        return views.book_view(self._node.exchange, topic.market or "", STREAM_LEVELS)

    def essence(self, state: ProvenBook) -> object:
        return state.bids, state.asks


class ProvenTradesChannel(StatelessChannel):
    """Every trade of a proven market, when it is matched."""

    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, topic: Topic, _publish: Publish) -> Snapshot:
        node, symbol = self._services.node, topic.market or ""
        height = await self._services.wait_recorded(node.exchange.height)
        page = partial(node.index.page, height_max=height)
        rows = await self._services.read(page, TRADES_OF_MARKET, (symbol,), SNAPSHOT_TRADES)
        return Snapshot(height, history.trades_view(symbol, rows))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        found: dict[str, list[ProvenTradeView]] = {}
        for event in update.events:
            if isinstance(event, ProvenFilled) and not event.is_maker:
                trade = history.trade_view(event, update.time_ms, update.height, "matched")
                found.setdefault(event.symbol, []).append(trade)
        for symbol, trades in found.items():
            if (topic := Topic("proven_trades", market=symbol)) in topics:
                yield Change(topic, update.height, ProvenTrades(symbol, trades), listed="trades")


class ProvenCandlesChannel(CandlesChannel):
    """The candles of a proven market that change, whole."""

    def changed(self, block: BlockUpdate, topics: Collection[Topic]) -> Collection[Topic]:
        symbols = {event.symbol for event in block.events if isinstance(event, ProvenFilled)}
        return [topic for topic in topics if topic.market in symbols]

    async def read(self, topic: Topic, count: int) -> tuple[int, CandlesData]:
        node, interval = self._services.node, topic.interval or ""
        height = await self._services.wait_recorded(node.exchange.height)
        if (market := views.market_named(node.exchange, topic.market or "")) is None:
            return height, CandlesData([])
        rows = await self._services.read(newest_candles, node.index, market, interval, count)
        return height, CandlesData(candle_views(rows, market))


CHANNELS: list[tuple[str, Callable[[Services], Channel]]] = [
    ("proven", lambda services: ProvenChannel(services.node)),
    ("proven_book", lambda services: ProvenBookChannel(services.node)),
    ("proven_trades", ProvenTradesChannel),
    ("proven_candles", ProvenCandlesChannel),
]
