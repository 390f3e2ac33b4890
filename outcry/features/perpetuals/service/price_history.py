"""Candles of marks and indexes, and funding by the hour."""

from fractions import Fraction
from typing import Final

from outcry.answers.markets import Candles
from outcry.answers.queries import Nothing
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.funding import MINUTES
from outcry.features.perpetuals.service.market_routes import perpetual_id
from outcry.features.perpetuals.service.tables import (
    FUNDING_HOURS_OF_MARKET,
    FundingHourRow,
    price_series,
)
from outcry.features.perpetuals.types import queries
from outcry.features.perpetuals.types.responses import FundingHours, FundingHourView
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import candle_views, recorded_span
from outcry.primitives.amounts import format_units

RATE_DECIMALS: Final = 12  # an hour's rate is rounded to these; exact if it had one rate throughout
_INSTALMENTS_PER_RATE: Final = 8 * MINUTES


async def list_price_candles(call: Call[queries.PriceCandlesQuery, Nothing]) -> Candles:
    """Candles of a mark or an index. Errors: `NotPerpetual`, `UnknownMarket`, `BadRequest`.

    These include each second's price, have no volume, and are never pruned. They lack the time in
    which the node ran release 0.3 or older.
    """
    query, node = call.parameters, call.node
    market = perpetual_id(node.exchange, query.symbol)
    series = price_series(market, query.price)
    span = await recorded_span(call.services, query.from_ms, query.to_ms)
    rows = await call.services.read(
        node.index.gapless_candles, series, query.interval, *span, query.limit
    )
    return Candles(query.symbol, query.interval, candle_views(rows, node.exchange.markets[market]))


async def list_funding_hours(call: Call[queries.PerpetualSeriesQuery, Nothing]) -> FundingHours:
    """The funding of past hours. Errors: `NotPerpetual`, `UnknownMarket`, `BadRequest`.

    These are never pruned, but lack the time in which the node ran release 0.3 or older.
    """
    query, index, read = call.parameters, call.node.index, call.services.read
    market = perpetual_id(call.node.exchange, query.symbol)
    from_ms, to_ms = await recorded_span(call.services, query.from_ms, query.to_ms)
    if from_ms is None:
        rows = (await read(index.page, FUNDING_HOURS_OF_MARKET, (market,), query.limit, to_ms))[
            ::-1
        ]
    else:
        first = market, from_ms, 0
        later = await read(index.rows_after, FUNDING_HOURS_OF_MARKET, first, query.limit)
        rows = [row for row in later if row.market == market and row.end_ms < to_ms]
    return FundingHours(query.symbol, [_hour_view(row) for row in rows])


def _hour_view(row: FundingHourRow) -> FundingHourView:
    rate = Fraction(row.rates_ppm, _INSTALMENTS_PER_RATE * PPM)
    text = format_units(round(rate * 10**RATE_DECIMALS), RATE_DECIMALS)
    return FundingHourView(row.end_ms, text, row.mark, row.instalments)


ROUTES = [
    Route.of(queries.PRICE_CANDLES, list_price_candles, history=["candles"]),
    Route.of(queries.FUNDING_HOURS, list_funding_hours, history=["candles"]),
]
