"""Routes about tokens and markets: books, trades, candles."""

from typing import Annotated, Final, Literal, Protocol

import msgspec

from outcry.answers.markets import (
    AuctionView,
    BookView,
    Candles,
    CandleView,
    Interval,
    LaterTokenView,
    Markets,
    MarketView,
    Tokens,
    TokenView,
    Trades,
    TradeView,
)
from outcry.answers.parameters import GivenSymbol, GivenTime, Limit, PageQuery
from outcry.answers.queries import Nothing
from outcry.answers.texts import SideText
from outcry.exchange import Exchange
from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.types.actions import PRICE_TICKS_MAX, Side
from outcry.exchange.types.faults import UnknownMarket
from outcry.exchange.types.genesis import MarketRules
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.api.route import Call, Route, Services
from outcry.node.api.texts import hexed, moment, unknown_symbol
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.text.wording import suggestion
from outcry.storage import CandleRow, TradeRow

BOOK_LEVELS_MAX: Final = 1_000  # deeper books: E401
BOOK_LEVELS: Final = 100
PERCENT_PPM: Final = 10_000
CANDLES: Final = 500


class BookQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: GivenSymbol
    depth: Annotated[int, msgspec.Meta(ge=1, le=BOOK_LEVELS_MAX)] = BOOK_LEVELS
    group: Annotated[int, msgspec.Meta(ge=1, le=PRICE_TICKS_MAX)] = 1


class TradesQuery(PageQuery, frozen=True):
    symbol: GivenSymbol


class CandlesQuery(
    msgspec.Struct,
    frozen=True,
    forbid_unknown_fields=True,
    rename={"from_ms": "from", "to_ms": "to"},
):
    """Selects candles by block time, [`from`, `to`); without `from`, the newest."""

    symbol: GivenSymbol
    interval: Interval = "1m"
    from_ms: GivenTime | None = None
    to_ms: GivenTime | None = None
    limit: Limit = CANDLES
    gapless: Literal["true", "false"] = "false"


class QuotedMarket(Protocol):
    """A market of any ledger, as far as its candles and statistics need it."""

    @property
    def symbol(self) -> str: ...

    @property
    def tick_units(self) -> int: ...


def market_id(exchange: Exchange, symbol: str) -> int:
    """The id of the market that is, or was, called so. Errors: `UnknownMarket`."""
    for number, market in enumerate(exchange.markets):
        if market.symbol == symbol:
            return number
    listed = "/v1/perpetuals" if symbol.upper().endswith("-PERP") else "/v1/markets"
    near = suggestion(symbol, (market.symbol for market in exchange.markets))
    raise unknown_symbol(UnknownMarket, symbol, f"there is no market {symbol}{near}; see {listed}")


def side_text(side: int) -> SideText:
    return "buy" if side == Side.BUY else "sell"


def token_views(genesis: NetworkGenesis) -> list[TokenView]:
    pairs = zip(genesis.exchange.tokens, genesis.contracts, strict=True)
    return [
        TokenView(number, token.symbol, token.decimals, hexed(contract.address), contract.scale)
        for number, (token, contract) in enumerate(pairs)
    ]


def later_token_views(exchange: Exchange) -> list[LaterTokenView]:
    return [
        LaterTokenView(
            one.id,
            one.token.symbol,
            one.token.decimals,
            hexed(one.contract),
            one.scale,
            one.size_units,
            exchange.context.tokens[one.id].payout_fee_units,
        )
        for one in exchange.context.later_tokens.values()
    ]


def has_later_token(exchange: Exchange, number: int) -> bool:
    """Whether a market trades a token or an asset that released programs cannot look up."""
    market = exchange.markets[number]
    if market.is_perpetual and exchange.perpetuals is not None:
        return exchange.perpetuals.find(number).contract.terms.is_listed
    return max(market.base, market.quote) in exchange.context.later_tokens


def rule_text(rules: MarketRules) -> str:
    """How a market matches, for people."""
    parts = ["continuous price-time"]
    if rules.auction_ms:
        parts = [f"uniform-price auction every {rules.auction_ms} ms"]
    if rules.cancels_first:
        parts.append("cancels first")
    if rules.opening_ms:
        parts.append(f"opens with an auction after {rules.opening_ms} ms")
    if rules.band_ppm:
        percent = f"{rules.band_ppm / PERCENT_PPM:g}%"
        parts.append(f"halts for {rules.halt_ms} ms {percent} away from the last trades")
    if rules.reveal_ms:
        parts.append(f"with up to {rules.reveal_ms} ms to reveal committed orders")
    return ", ".join(parts)


def auction_view(found: Clearing | None) -> AuctionView | None:
    return None if found is None else AuctionView(*found)


def trade_view(row: TradeRow) -> TradeView:
    return TradeView(
        row.number,
        row.time_ms,
        row.height,
        row.price,
        row.size,
        side_text(row.side),
        row.maker_order,
        row.taker_order,
    )


def quote_units(notional: int, market: QuotedMarket) -> int:
    """Ticks x lots in units of the quote token; what no number can say stays at the largest."""
    return min(notional * market.tick_units, AMOUNT_MAX)


def candle_views(rows: list[CandleRow], market: QuotedMarket) -> list[CandleView]:
    return [
        CandleView(
            row.start_ms,
            row.open,
            row.high,
            row.low,
            row.close,
            row.volume,
            quote_units(row.notional, market),
            row.trades,
        )
        for row in rows
    ]


async def list_tokens(call: Call[Nothing, Nothing]) -> Tokens:
    return Tokens(token_views(call.node.genesis), later_token_views(call.node.exchange))


async def list_markets(call: Call[Nothing, Nothing]) -> Markets:
    """Spot markets only: programs of the first release take all that is here for one.

    Perpetual markets are left out, so use the `id` of a market, not its place in the list. The
    other routes and channels for market data and orders take their symbols too.
    """
    exchange = call.node.exchange
    spot = [number for number, market in enumerate(exchange.markets) if not market.is_perpetual]
    return Markets(
        [_market_view(exchange, one) for one in spot if not has_later_token(exchange, one)],
        [_market_view(exchange, one) for one in spot if has_later_token(exchange, one)],
        later_token_views(exchange),
        len(exchange.markets) - len(spot),
    )


def _market_view(exchange: Exchange, number: int) -> MarketView:
    market, tokens = exchange.markets[number], exchange.context.tokens
    return MarketView(
        id=number,
        symbol=market.symbol,
        base=tokens[market.base].symbol,
        quote=tokens[market.quote].symbol,
        base_token=market.base,
        quote_token=market.quote,
        lot_units=market.lot_units,
        tick_units=market.tick_units,
        maker_ppm=market.maker_ppm,
        taker_ppm=market.taker_ppm,
        rule=rule_text(market.rules),
        auction_ms=market.rules.auction_ms,
        cancels_first=market.rules.cancels_first,
        reveal_ms=market.rules.reveal_ms,
        bond_units=market.rules.bond_units,
        band_ppm=market.rules.band_ppm,
        halt_ms=market.rules.halt_ms,
        opening_ms=market.rules.opening_ms,
        closed=not exchange.is_open(number),
    )


async def read_book(call: Call[BookQuery, Nothing]) -> BookView:
    """The best levels of a market's book. Errors: `UnknownMarket`.

    `depth` is the number of levels on each side. A book includes the market's liquidity pool.
    Beyond its best 100 levels, it has the pool's lots in ever wider steps, each at its worst price.
    """
    query, exchange = call.parameters, call.node.exchange
    market = market_id(call.node.exchange, query.symbol)
    async with call.services.allowance.computing_depth(call.client):
        book = exchange.book(market, query.depth, query.group)
    return BookView(
        query.symbol,
        exchange.height,
        book.sequence,
        book.checksum,
        book.bids,
        book.asks,
        auction_view(book.auction),
        book.closed,
        query.group,
        book.partial,
        book.reopens_ms,
        book.band,
    )


async def list_trades(call: Call[TradesQuery, Nothing]) -> Trades:
    """A page of a market's trades. Errors: `UnknownMarket`.

    Trades are numbered from 1 without gaps, so `before` and `limit` select exactly those that a
    stream has missed.
    """
    query = call.parameters
    market = market_id(call.node.exchange, query.symbol)
    rows = await call.read_page(call.node.index.trades, market)
    return Trades(query.symbol, [trade_view(row) for row in rows])


async def recorded_span(
    services: Services, start: int | str | None, end: int | str | None
) -> tuple[int | None, int]:
    """Read a query's `from` and `to`, and end them with the newest block. Errors: `BadRequest`."""
    exchange = services.node.exchange
    to_ms = min(exchange.time_ms + 1, AMOUNT_MAX if end is None else moment(end))
    await services.wait_recorded(exchange.height)
    return None if start is None else moment(start), to_ms


async def list_candles(call: Call[CandlesQuery, Nothing]) -> Candles:
    """A market's candles. Errors: `UnknownMarket`, `BadRequest`.

    Intervals are in UTC, and weeks begin on Monday. A node keeps all candles: to read further back,
    set `to` to the start of your oldest one, until the list is empty.

    With `gapless`, each interval from the market's first trade to the newest block has a candle.
    One without trades has the previous close as all its prices, and so has one that the node has
    missed. A candle closes with the first block after its interval, which can take 20 seconds if
    the network rests.
    """
    query, index = call.parameters, call.node.index
    market = market_id(call.node.exchange, query.symbol)
    from_ms, to_ms = await recorded_span(call.services, query.from_ms, query.to_ms)
    which = market, query.interval
    if query.gapless == "true":
        rows = await call.services.read(index.gapless_candles, *which, from_ms, to_ms, query.limit)
    elif from_ms is None:
        rows = await call.services.read(index.newest_candles, *which, to_ms, query.limit)
    else:
        rows = await call.services.read(index.candles, *which, from_ms, to_ms, query.limit)
    parameters = call.node.exchange.markets[market]
    return Candles(query.symbol, query.interval, candle_views(rows, parameters))


MARKET_ROUTES = [
    Route("GET", "/v1/tokens", "The tokens of this network", list_tokens, Tokens),
    Route("GET", "/v1/markets", "The spot markets of this network", list_markets, Markets),
    Route(
        "GET",
        "/v1/markets/{symbol}/book",
        "The best levels of a market's book, one by one or grouped",
        read_book,
        BookView,
        BookQuery,
    ),
    Route(
        "GET",
        "/v1/markets/{symbol}/trades",
        "A market's trades, newest first",
        list_trades,
        Trades,
        TradesQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        "/v1/markets/{symbol}/candles",
        "A market's candles, oldest first",
        list_candles,
        Candles,
        CandlesQuery,
        history=["candles"],
    ),
]
