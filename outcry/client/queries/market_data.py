"""The part of `Viewer` that reads the books, trades and candles of markets."""

from __future__ import annotations

from contextlib import asynccontextmanager
from typing import TYPE_CHECKING, Any

from outcry.answers.markets import (
    AllStatistics,
    BookView,
    Candles,
    CandleView,
    StatisticsView,
    Trades,
    TradeView,
)
from outcry.client.amounts import Amount, Grid
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.transport.pages import span_parameters
from outcry.primitives.text.times import Time, read_time

if TYPE_CHECKING:
    from collections.abc import AsyncIterator
    from contextlib import AbstractAsyncContextManager

    from outcry.client.stream import Stream
    from outcry.client.transport.http import Nodes
from outcry.answers.parameters import ROWS_DEFAULT

DEPTH_DEFAULT = 100


class MarketDataQueries:
    """The methods of `Viewer` that read market data."""

    _nodes: Nodes
    _known: KnownMarkets

    if TYPE_CHECKING:

        def grid(self, market: str) -> Grid: ...

        def stream(self, channel: str, **key: str) -> AbstractAsyncContextManager[Stream]: ...

    async def market_statistics(self, market: str | None = None) -> list[StatisticsView]:
        """Return 24-hour statistics for one market, or for all spot markets."""
        if market is None:
            found = await self._nodes.get("/v1/markets/statistics", AllStatistics)
            return [*found.statistics, *found.later_statistics]
        return [await self._nodes.get(f"{self._market(market)}/statistics", StatisticsView)]

    async def book(
        self, market: str, depth: int = DEPTH_DEFAULT, *, group: Amount | None = None
    ) -> BookView:
        """Return the order book, with the best `depth` price levels on each side.

        Pass a price increment such as "0.05" as `group` to aggregate levels.
        """
        ticks = None if group is None else self.grid(market).price(group)
        path = f"{self._market(market)}/book"
        return await self._nodes.get(path, BookView, depth=depth, group=ticks)

    async def trades(
        self,
        market: str,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[TradeView]:
        """Return a market's trades, newest first.

        With `after` or `start_ms`, this and other lists begin there, and come oldest first.
        `end_ms` is exclusive.
        """
        span = span_parameters(after, start_ms, end_ms)
        path = f"{self._market(market)}/trades"
        return (await self._nodes.get(path, Trades, limit=limit, before=before, **span)).trades

    async def candles(
        self,
        market: str,
        interval: str = "1m",
        *,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        limit: int = ROWS_DEFAULT,
        gapless: bool = False,
    ) -> list[CandleView]:
        """Return a market's OHLCV candles, oldest first.

        If you omit `start_ms`, the most recent candles are returned. `end_ms` is exclusive.
        With `gapless`, an interval without trades has a candle too, at the previous close.
        """
        start, end = (None if it is None else read_time(it) for it in (start_ms, end_ms))
        given: dict[str, Any] = {"interval": interval, "from": start, "to": end}
        given["gapless"] = "true" if gapless else None
        path = f"{self._market(market)}/candles"
        return (await self._nodes.get(path, Candles, limit=limit, **given)).candles

    @asynccontextmanager
    async def tape(
        self, market: str, *, after: int | None = None
    ) -> AsyncIterator[AsyncIterator[TradeView]]:
        """Stream a market's trades in order, without gaps or duplicates.

        The stream starts now, or after the trade with the number `after`.
        """
        from outcry.client.queries.tape import whole_tape

        symbol = self.grid(market).symbol

        async def read(first: int, count: int) -> list[TradeView]:
            return (await self.trades(symbol, limit=count, before=first + count))[::-1]

        async with self.stream("trades", market=symbol) as updates:
            yield whole_tape(updates, read, after)

    def _market(self, symbol: str) -> str:
        return f"/v1/markets/{self._known.find(symbol)[1].symbol}"
