"""Pairs, tickers, books, trades and contracts in the formats of CoinGecko's standard."""

from typing import Annotated, Final

import msgspec
from msgspec.structs import asdict

from outcry.answers.markets import StatisticsView
from outcry.answers.parameters import ROWS_MAX, GivenNumber, GivenSymbol, GivenTime
from outcry.answers.queries import Nothing
from outcry.answers.texts import Hex20, Number, Side, SideText
from outcry.exchange import Exchange
from outcry.features.marketdata.service.markets import DecimalMarket, open_markets
from outcry.features.perpetuals.service.market_routes import perpetuals_of
from outcry.node.api.route import Call, Route, Services
from outcry.node.api.routes.markets import (
    BOOK_LEVELS_MAX,
    TradesQuery,
    later_token_views,
    list_trades,
    market_id,
    token_views,
)
from outcry.node.api.routes.statistics import market_statistics
from outcry.primitives.amounts import format_units

_PATH: Final = "/v1/coingecko"
_PPM_DECIMALS: Final = 6


class GeckoBookQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`depth` counts the levels of both sides together; 0 means as many as possible."""

    ticker_id: GivenSymbol
    depth: Annotated[int, msgspec.Meta(ge=0, le=2 * BOOK_LEVELS_MAX)] = 200


class GeckoTradesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """`limit` counts the trades of both sides together; 0 means as many as possible.

    It counts both even if `type` selects one. `start_time` is inclusive and `end_time` exclusive;
    they take seconds, milliseconds or a date. To read on, set `after` to the highest `trade_id`.
    """

    ticker_id: GivenSymbol
    type: SideText | None = None
    limit: Annotated[int, msgspec.Meta(ge=0, le=ROWS_MAX)] = 200
    start_time: GivenTime | None = None
    end_time: GivenTime | None = None
    after: GivenNumber | None = None


class GeckoPair(msgspec.Struct, frozen=True):
    """A spot market, with the contracts of its tokens on the settlement chain."""

    ticker_id: str
    base: str
    target: str
    base_address: Hex20
    target_address: Hex20


class GeckoTicker(msgspec.Struct, frozen=True):
    """A market's last 24 hours. A price is null if there is none."""

    ticker_id: str
    base_currency: str
    target_currency: str
    last_price: str | None
    base_volume: str
    target_volume: str
    bid: str | None
    ask: str | None
    high: str | None
    low: str | None


class GeckoContract(GeckoTicker, frozen=True):
    """A perpetual market. A contract is one of the base currency, and is priced at the mark.

    Funding rates are fractions for eight hours, and their timestamp is in seconds.

    `open_interest` counts the long positions, and `open_interest_usd` is their value at the mark,
    in the margin's stablecoin. `next_funding_rate_timestamp` is when the rate changes.
    """

    product_type: str
    open_interest: str
    open_interest_usd: str
    index_price: str
    index_name: str
    index_currency: str
    funding_rate: str
    next_funding_rate: str
    next_funding_rate_timestamp: Number
    contract_type: str
    contract_price: str
    contract_price_currency: str


class GeckoBook(msgspec.Struct, frozen=True):
    """A book's levels as [price, size], the best first. `timestamp` is in milliseconds."""

    ticker_id: str
    timestamp: Number
    bids: list[tuple[str, str]]
    asks: list[tuple[str, str]]


class GeckoTrade(msgspec.Struct, frozen=True):
    """A trade. `type` is the taker's side, and `trade_timestamp` is in milliseconds."""

    trade_id: Number
    price: str
    base_volume: str
    target_volume: str
    trade_timestamp: Number
    type: Side


class GeckoTrades(msgspec.Struct, frozen=True):
    """Trades by the taker's side: newest first, or oldest first with `start_time` or `after`."""

    buy: list[GeckoTrade]
    sell: list[GeckoTrade]


async def list_pairs(call: Call[Nothing, Nothing]) -> list[GeckoPair]:
    """The spot markets that are open."""
    exchange = call.node.exchange
    tokens = *token_views(call.node.genesis), *later_token_views(exchange)
    contracts = {token.symbol: token.contract for token in tokens}
    return [
        GeckoPair(one.symbol, one.base, one.quote, contracts[one.base], contracts[one.quote])
        for one in open_markets(exchange, "spot")
    ]


async def list_tickers(call: Call[Nothing, Nothing]) -> list[GeckoTicker]:
    """The tickers of the spot markets that are open."""
    return await _tickers(call.services, open_markets(call.node.exchange, "spot"))


async def list_contracts(call: Call[Nothing, Nothing]) -> list[GeckoContract]:
    """The perpetual markets that are open."""
    markets = open_markets(call.node.exchange, "perpetual")
    tickers = await _tickers(call.services, markets)
    return [_contract(call.node.exchange, *pair) for pair in zip(markets, tickers, strict=True)]


async def read_orderbook(call: Call[GeckoBookQuery, Nothing]) -> GeckoBook:
    """The best levels of a book. Errors: `UnknownMarket`."""
    query, exchange = call.parameters, call.node.exchange
    market = DecimalMarket(exchange, market_id(exchange, query.ticker_id))
    async with call.services.allowance.computing_depth(call.client):
        book = exchange.book(market.id, (query.depth + 1) // 2 or BOOK_LEVELS_MAX)
        bids, asks = (
            [(market.price(ticks), market.size(lots)) for ticks, lots in levels]
            for levels in (book.bids, book.asks)
        )
    return GeckoBook(market.symbol, exchange.time_ms, bids, asks)


async def list_historical_trades(call: Call[GeckoTradesQuery, Nothing]) -> GeckoTrades:
    """A page of a market's trades. Errors: `UnknownMarket`, `BadRequest`."""
    query, exchange = call.parameters, call.node.exchange
    market = DecimalMarket(exchange, market_id(exchange, query.ticker_id))
    page = TradesQuery(
        symbol=market.symbol,
        limit=query.limit or ROWS_MAX,
        from_ms=query.start_time,
        to_ms=query.end_time,
        after=query.after,
    )
    found = await list_trades(Call(call.services, page, call.body, call.client))
    sides: dict[str, list[GeckoTrade]] = {"buy": [], "sell": []}
    async with call.services.allowance.computing_depth(call.client):
        for trade in found.trades:
            if query.type in (None, trade.side):
                price, size = trade.price, trade.size
                texts = market.price(price), market.size(size), market.value(price * size)
                sides[trade.side].append(
                    GeckoTrade(trade.number, *texts, trade.time_ms, trade.side)
                )
    return GeckoTrades(**sides)


async def _tickers(services: Services, markets: list[DecimalMarket]) -> list[GeckoTicker]:
    _, days = await market_statistics(services, [market.id for market in markets])
    return list(map(_ticker, markets, days))


def _ticker(market: DecimalMarket, day: StatisticsView) -> GeckoTicker:
    def price(ticks: int | None) -> str | None:
        return None if ticks is None else market.price(ticks)

    return GeckoTicker(
        ticker_id=market.symbol,
        base_currency=market.base,
        target_currency=market.quote,
        last_price=price(day.last),
        base_volume=market.size(day.volume),
        target_volume=format_units(day.quote_volume, market.quote_decimals),
        bid=price(day.bid and day.bid[0]),
        ask=price(day.ask and day.ask[0]),
        high=price(day.high),
        low=price(day.low),
    )


def _contract(exchange: Exchange, market: DecimalMarket, ticker: GeckoTicker) -> GeckoContract:
    perpetual = perpetuals_of(exchange).market(market.id)
    return GeckoContract(
        **asdict(ticker),
        product_type="Perpetual",
        open_interest=market.size(perpetual.open_lots),
        open_interest_usd=market.value(perpetual.open_lots * perpetual.mark),
        index_price=market.price(perpetual.index),
        index_name=f"{market.base}-{market.quote}",
        index_currency=market.quote,
        funding_rate=format_units(perpetual.rate_ppm, _PPM_DECIMALS),
        next_funding_rate=format_units(perpetual.next_rate_ppm, _PPM_DECIMALS),
        next_funding_rate_timestamp=perpetual.rate_until_ms // 1_000,
        contract_type="Vanilla",
        contract_price=market.price(perpetual.mark),
        contract_price_currency=market.quote,
    )


ROUTES = [
    Route("GET", f"{_PATH}/pairs", "Spot markets and their tokens", list_pairs, list[GeckoPair]),
    Route(
        "GET",
        f"{_PATH}/tickers",
        "The last 24 hours of all spot markets, in decimals",
        list_tickers,
        list[GeckoTicker],
        history=["candles"],
    ),
    Route(
        "GET",
        f"{_PATH}/contracts",
        "Perpetual markets with open interest, index and funding, in decimals",
        list_contracts,
        list[GeckoContract],
        history=["candles"],
    ),
    Route(
        "GET",
        f"{_PATH}/orderbook",
        "A market's book, in decimals",
        read_orderbook,
        GeckoBook,
        GeckoBookQuery,
    ),
    Route(
        "GET",
        f"{_PATH}/historical_trades",
        "A market's trades, in decimals",
        list_historical_trades,
        GeckoTrades,
        GeckoTradesQuery,
        history=["fills"],
    ),
]
