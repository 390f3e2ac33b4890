"""Candles of trades, of the mark and of the index, without gaps.

Nodes keep neither the takers' buy volume nor the trade ids of a candle. Clients require these
fields, so they have Binance's values for none: "0" and -1.
"""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Annotated, Literal

import msgspec

from outcry.answers.markets import CandleView, GaplessCandlesData
from outcry.client.amounts import text
from outcry.connector.api import ROWS_ITEMS_MAX, Api, Context, Json, Natural, Send
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.formats import Period, event, period, price, size
from outcry.connector.symbols import Symbol
from outcry.primitives.text.intervals import INTERVALS_MS

KLINES_ITEMS_MAX = 1_500  # of an answer, which takes two pages of a node; more are refused

API = Api()
Count = Annotated[int, msgspec.Meta(ge=1, le=KLINES_ITEMS_MAX)]
Kline = list[int | str]


@API.public("GET /api/v3/klines", "GET /fapi/v1/klines", method="klines")
@API.public("GET /api/v3/uiKlines", method="uiKlines")
async def klines(
    context: Context,
    *,
    symbol: Symbol,
    interval: str,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Count = 500,
    time_zone: Literal["0"] = "0",  # noqa: ARG001  # others are refused
) -> list[Kline]:
    read = partial(context.trader.candles, gapless=True)
    return await _klines(read, symbol, interval, period(start_time, end_time), limit)


@API.public("GET /fapi/v1/markPriceKlines")
async def mark_klines(
    context: Context,
    *,
    symbol: Symbol,
    interval: str,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Count = 500,
) -> list[Kline]:
    read = partial(context.trader.perpetuals.candles, price="mark")
    return await _klines(read, symbol, interval, period(start_time, end_time), limit)


@API.public("GET /fapi/v1/indexPriceKlines")
async def index_klines(
    context: Context,
    *,
    pair: Symbol,
    interval: str,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Count = 500,
) -> list[Kline]:
    read = partial(context.trader.perpetuals.candles, price="index")
    return await _klines(read, pair, interval, period(start_time, end_time), limit)


@API.stream(rf"(?P<symbol>\w+)@kline_(?P<interval>{'|'.join(INTERVALS_MS)})")
async def kline_stream(context: Context, send: Send, *, symbol: Symbol, interval: str) -> None:
    """Send the running candle, and each closed one once, also if it closed during an outage."""
    closed_ms = None  # the start of the newest closed candle that the bot needs no more
    stream = context.trader.stream("gapless_candles", market=symbol.market, interval=interval)
    async with stream as updates:
        async for update in updates:
            data = msgspec.convert(update.data, GaplessCandlesData)
            if closed_ms is None:
                closed_ms = data.closed[-1].start_ms if data.closed else 0
            for candle in data.closed:
                if candle.start_ms > closed_ms:
                    closed_ms = candle.start_ms
                    await send(_event(symbol, interval, candle, is_closed=True))
            if data.current and data.current.start_ms > closed_ms:
                await send(_event(symbol, interval, data.current, is_closed=False))


async def _klines(
    read: Callable[..., Awaitable[list[CandleView]]],
    symbol: Symbol,
    interval: str,
    span: Period,
    limit: int,
) -> list[Kline]:
    """Return the oldest candles of a period that has a start, and otherwise the newest."""
    if interval not in INTERVALS_MS:
        raise ApiError(Code.BAD_INTERVAL)
    page = partial(read, symbol.market, interval, **span)
    found = await page(limit=min(limit, ROWS_ITEMS_MAX))
    if len(found) == ROWS_ITEMS_MAX < limit:
        if span["start_ms"] is None:
            found = await page(limit=limit - len(found), end_ms=found[0].start_ms) + found
        else:
            found += await page(limit=limit - len(found), start_ms=found[-1].start_ms + 1)
    return [_kline(symbol, interval, candle) for candle in found]


def _kline(symbol: Symbol, interval: str, candle: CandleView) -> Kline:
    return [
        candle.start_ms,
        *(price(symbol, ticks) for ticks in (candle.open, candle.high, candle.low, candle.close)),
        size(symbol, candle.volume),
        candle.start_ms + INTERVALS_MS[interval] - 1,
        text(candle.quote_volume, symbol.grid.quote),
        candle.trades,
        *("0", "0", "0"),
    ]


def _event(symbol: Symbol, interval: str, candle: CandleView, *, is_closed: bool) -> Json:
    fields = dict(zip("tohlcvTqnVQB", _kline(symbol, interval, candle), strict=True))
    fields |= {"s": symbol.name, "i": interval, "f": -1, "L": -1, "x": is_closed}
    return event("kline", symbol) | {"k": fields}
