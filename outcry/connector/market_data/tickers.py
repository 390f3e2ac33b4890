"""Last prices, and the statistics of the last 24 hours."""

from decimal import Decimal
from functools import partial
from typing import Literal

import trio

from outcry.answers.markets import StatisticsView
from outcry.client.amounts import text
from outcry.connector.api import Api, Context, Json, Send, now_ms
from outcry.connector.market_data.formats import event, levels, price, selected, size
from outcry.connector.symbols import Symbol

TICKER_INTERVAL_S = 1.0  # between two readings of a stream

API = Api()
_MINI_FIELDS = {
    "o": "openPrice",
    "h": "highPrice",
    "l": "lowPrice",
    "c": "lastPrice",
    "v": "volume",
    "q": "quoteVolume",
}
_WINDOW_FIELDS = {"O": "openTime", "C": "closeTime", "F": "firstId", "L": "lastId", "n": "count"}
_FUTURES_FIELDS = {
    **_MINI_FIELDS,
    **_WINDOW_FIELDS,
    "p": "priceChange",
    "P": "priceChangePercent",
    "w": "weightedAvgPrice",
    "Q": "lastQty",
}
_SPOT_FIELDS = {  # clients take a ticker with a bid for that of the spot market of the same name
    **_FUTURES_FIELDS,
    "x": "prevClosePrice",
    "b": "bidPrice",
    "B": "bidQty",
    "a": "askPrice",
    "A": "askQty",
}


@API.public("GET /api/v3/ticker/24hr", "GET /fapi/v1/ticker/24hr", method="ticker.24hr")
async def day_ticker(
    context: Context,
    *,
    symbol: Symbol | None = None,
    symbols: list[Symbol] | None = None,
    type_: Literal["FULL", "MINI"] = "FULL",
) -> Json | list[Json]:
    names = (_full_fields(context) if type_ == "FULL" else _MINI_FIELDS | _WINDOW_FIELDS).values()
    rows = []
    for one in selected(context, symbol, symbols):
        ticker = await _ticker(context, one, await _day(context, one))
        rows.append({"symbol": one.name} | {name: ticker[name] for name in names})
    return rows[0] if symbol else rows


@API.public(
    "GET /api/v3/ticker/price",
    "GET /fapi/v1/ticker/price",
    "GET /fapi/v2/ticker/price",
    method="ticker.price",
)
async def price_ticker(
    context: Context, *, symbol: Symbol | None = None, symbols: list[Symbol] | None = None
) -> Json | list[Json]:
    """The list of all markets leaves out those that have never traded."""
    # By this field, clients tell a perpetual market from the spot market of the same name.
    time: Json = {"time": now_ms()} if context.is_futures else {}
    rows = [
        {"symbol": one.name, "price": price(one, last or 0), **time}
        for one in selected(context, symbol, symbols)
        if (last := (await _day(context, one)).last) or symbol or symbols
    ]
    return rows[0] if symbol else rows


@API.stream(r"(?P<symbol>\w+)@(?P<kind>ticker|miniTicker)")
@API.stream(r"!(?P<kind>ticker|miniTicker)@arr")
async def ticker_stream(
    context: Context, send: Send, *, kind: str, symbol: Symbol | None = None
) -> None:
    """Send the tickers that have changed."""
    event_name = "24hrTicker" if kind == "ticker" else "24hrMiniTicker"
    fields = _full_fields(context) if kind == "ticker" else _MINI_FIELDS
    sent: dict[Symbol, StatisticsView] = {}
    while True:
        events = []
        for one in selected(context, symbol):
            if (day := await _day(context, one)) != sent.get(one):
                sent[one] = day
                ticker = await _ticker(context, one, day)
                values = {letter: ticker[name] for letter, name in fields.items()}
                events.append(event(event_name, one) | values)
        if events:
            await send(events[0] if symbol else events)
        await trio.sleep(TICKER_INTERVAL_S)


def _full_fields(context: Context) -> dict[str, str]:
    return _FUTURES_FIELDS if context.is_futures else _SPOT_FIELDS


async def _day(context: Context, symbol: Symbol) -> StatisticsView:
    return (await context.trader.market_statistics(symbol.market))[0]


async def _ticker(context: Context, symbol: Symbol, day: StatisticsView) -> Json:
    """Return all fields of a ticker. A day without trades has the last price before it."""
    read = partial(context.trader.trades, symbol.market, limit=1)
    earlier, oldest = await read(end_ms=day.from_ms), await read(start_ms=day.from_ms)
    # Trades that were made after `day` was read do not belong to it.
    newest = await read(before=oldest[0].number + day.trades) if oldest and day.trades else earlier
    last = day.last or 0
    first = day.open or last
    last_id = newest[0].number if newest and day.trades else -1
    bid, ask = levels(symbol, [day.bid or (0, 0), day.ask or (0, 0)])
    mean = symbol.grid.mean_text(day.quote_volume, day.volume) if day.volume else "0"
    return {
        "openPrice": price(symbol, first),
        "highPrice": price(symbol, day.high or last),
        "lowPrice": price(symbol, day.low or last),
        "lastPrice": price(symbol, last),
        "lastQty": size(symbol, newest[0].size if newest else 0),
        "prevClosePrice": price(symbol, earlier[0].price if earlier else 0),
        "priceChange": price(symbol, last - first),
        "priceChangePercent": f"{Decimal(100 * (last - first)) / (first or 1):.3f}",
        "weightedAvgPrice": mean,
        **dict(zip(("bidPrice", "bidQty", "askPrice", "askQty"), (*bid, *ask), strict=True)),
        "volume": size(symbol, day.volume),
        "quoteVolume": text(day.quote_volume, symbol.grid.quote),
        "openTime": day.from_ms,
        "closeTime": now_ms(),
        "firstId": last_id - day.trades + 1 if last_id > 0 else -1,
        "lastId": last_id,
        "count": day.trades,
    }
