"""The route of a day's volume and fees, which is what DefiLlama's adapters ask for."""

from collections.abc import Iterator
from operator import sub

from outcry.answers.queries import Nothing
from outcry.features.marketdata.service.faults import DayNotRecorded
from outcry.features.marketdata.service.fee_totals import (
    FeeSplit,
    Totals,
    current_totals,
    opening_totals,
)
from outcry.features.marketdata.service.markets import DecimalMarket
from outcry.features.marketdata.types import (
    DAILY,
    DailyFees,
    DailyQuery,
    DailyStatistics,
    DailyVolume,
)
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import later_token_views, token_views
from outcry.node.api.texts import moment
from outcry.primitives.amounts import format_units
from outcry.primitives.text.intervals import DAY_MS, interval_start
from outcry.storage import CandleRow, Index


async def read_day(call: Call[DailyQuery, Nothing]) -> DailyStatistics:
    """The volume and the fees of one day. Errors: `DayNotRecorded`, `BadRequest`."""
    day, index, read = call.parameters.day, call.node.index, call.services.read
    exchange = call.node.exchange
    start_ms = interval_start(exchange.time_ms if day is None else moment(day), DAY_MS)
    if start_ms > exchange.time_ms:
        raise DayNotRecorded("that day has no block yet; choose an earlier day, or ask again later")
    is_complete, closing = start_ms + DAY_MS <= exchange.time_ms, current_totals(exchange)
    await call.services.wait_recorded(exchange.height)
    opening = await read(opening_totals, index, start_ms)
    if is_complete:
        closing = await read(opening_totals, index, start_ms + DAY_MS)
    candles = await read(_candles, index, len(exchange.markets), start_ms)
    volumes = [_volume(DecimalMarket(exchange, market), candle) for market, candle in candles]
    return DailyStatistics(start_ms, is_complete, volumes, [*_fees(call.node, opening, closing)])


def _candles(index: Index, markets: int, start_ms: int) -> list[tuple[int, CandleRow]]:
    return [
        (market, candle)
        for market in range(markets)
        for candle in index.candles(market, "1d", start_ms, start_ms + DAY_MS, 1)
    ]


def _volume(market: DecimalMarket, candle: CandleRow) -> DailyVolume:
    sums = market.size(candle.volume), market.value(candle.notional), candle.trades
    return DailyVolume(market.symbol, market.kind, market.base, market.quote, *sums)


def _fees(node: NodeInterface, opening: Totals, closing: Totals) -> Iterator[DailyFees]:
    for token in (*token_views(node.genesis), *later_token_views(node.exchange)):
        before, after = (totals.get(token.id, FeeSplit()) for totals in (opening, closing))
        if after != before:
            shares = list(map(sub, after, before))
            amounts = (format_units(units, token.decimals) for units in (sum(shares), *shares))
            yield DailyFees(token.symbol, token.contract, *amounts)


ROUTES = [Route.of(DAILY, read_day, history=["candles"])]
