"""A market's trades. Each one is also an aggregate trade of its own, with the same id."""

from outcry.answers.markets import TradeView
from outcry.connector.api import ROWS_ITEMS_MAX, Api, Context, Json, Natural, Send
from outcry.connector.market_data.formats import AnyLimit, event, period, price, size
from outcry.connector.symbols import Symbol

API = Api()


@API.public("GET /api/v3/trades", "GET /fapi/v1/trades", method="trades.recent")
async def recent_trades(context: Context, *, symbol: Symbol, limit: AnyLimit = 500) -> list[Json]:
    return await historical_trades(context, symbol=symbol, limit=limit)


@API.public(
    "GET /api/v3/historicalTrades", "GET /fapi/v1/historicalTrades", method="trades.historical"
)
async def historical_trades(
    context: Context, *, symbol: Symbol, limit: AnyLimit = 500, from_id: Natural | None = None
) -> list[Json]:
    found = await context.trader.trades(
        symbol.market, limit=min(limit, ROWS_ITEMS_MAX), after=_before(from_id)
    )
    return [
        {
            "id": trade.number,
            "price": price(symbol, trade.price),
            "qty": size(symbol, trade.size),
            "quoteQty": symbol.grid.value_text(trade.price, trade.size),
            "time": trade.time_ms,
            "isBuyerMaker": trade.side == "sell",
            "isBestMatch": True,
        }
        for trade in _oldest_first(found)
    ]


@API.public("GET /api/v3/aggTrades", "GET /fapi/v1/aggTrades", method="trades.aggregate")
async def aggregate_trades(
    context: Context,
    *,
    symbol: Symbol,
    limit: AnyLimit = 500,
    from_id: Natural | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
) -> list[Json]:
    found = await context.trader.trades(
        symbol.market,
        limit=min(limit, ROWS_ITEMS_MAX),
        after=_before(from_id),
        **period(start_time, end_time),
    )
    return [_trade(symbol, trade, "aggTrade") for trade in _oldest_first(found)]


@API.stream(r"(?P<symbol>\w+)@(?P<kind>trade|aggTrade)")
async def trade_stream(context: Context, send: Send, *, symbol: Symbol, kind: str) -> None:
    async with context.trader.tape(symbol.market) as tape:
        async for trade in tape:
            await send(event(kind, symbol) | _trade(symbol, trade, kind))


def _trade(symbol: Symbol, trade: TradeView, kind: str) -> Json:
    return {
        **dict.fromkeys("afl" if kind == "aggTrade" else "t", trade.number),
        "p": price(symbol, trade.price),
        "q": size(symbol, trade.size),
        "T": trade.time_ms,
        "m": trade.side == "sell",
        "M": True,
    }


def _before(from_id: int | None) -> int | None:
    return None if from_id is None else max(from_id - 1, 0)


def _oldest_first(trades: list[TradeView]) -> list[TradeView]:
    return sorted(trades, key=lambda trade: trade.number)
