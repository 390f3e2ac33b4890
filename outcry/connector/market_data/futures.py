"""Mark prices, funding and open interest.

Outcry sets a funding rate for each hour, and quotes it for eight hours. Binance quotes a rate for
the interval in which it is paid, so bots get an eighth, and an interval of one hour.
"""

from decimal import Decimal

import trio

from outcry.connector.api import Api, Context, Json, Limit, Natural, Send, now_ms
from outcry.connector.market_data.formats import event, fraction, period, price, selected, size
from outcry.connector.symbols import Symbol
from outcry.features.perpetuals.rules.funding import INTEREST_PPM, RATE_PPM_MAX

QUOTED_HOURS = 8

API = Api()
_MARK_FIELDS = {
    "p": "markPrice",
    "i": "indexPrice",
    "P": "estimatedSettlePrice",
    "r": "lastFundingRate",
    "T": "nextFundingTime",
}


@API.public("GET /fapi/v1/premiumIndex")
async def premium_index(context: Context, *, symbol: Symbol | None = None) -> Json | list[Json]:
    marks = await _marks(context)
    return marks[symbol] if symbol else list(marks.values())


@API.stream(r"(?P<symbol>\w+)@markPrice(@(?P<interval_s>1|3)s)?", spot=False)
@API.stream(r"!markPrice@arr(@(?P<interval_s>1|3)s)?", spot=False)
async def mark_stream(
    context: Context, send: Send, *, symbol: Symbol | None = None, interval_s: int = 3
) -> None:
    while True:
        events = {
            one: event("markPriceUpdate", one)
            | {letter: mark[name] for letter, name in _MARK_FIELDS.items()}
            for one, mark in (await _marks(context)).items()
        }
        await send(events[symbol] if symbol else list(events.values()))
        await trio.sleep(interval_s)


@API.public("GET /fapi/v1/fundingRate")
async def funding_rates(
    context: Context,
    *,
    symbol: Symbol | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Limit = 100,
) -> list[Json]:
    read, span = context.trader.perpetuals.hourly_funding, period(start_time, end_time)
    rows: list[Json] = [
        {
            "symbol": one.name,
            "fundingTime": hour.time_ms,
            "fundingRate": hour.rate,
            "markPrice": price(one, hour.mark),
        }
        for one in selected(context, symbol)
        for hour in await read(one.market, limit=limit, **span)
    ]
    rows.sort(key=lambda row: row["fundingTime"])
    return rows[-limit:] if start_time is None else rows[:limit]


@API.public("GET /fapi/v1/fundingInfo")
async def funding_info(context: Context) -> list[Json]:
    return [
        {
            "symbol": symbol.name,
            "adjustedFundingRateCap": _hourly(RATE_PPM_MAX),
            "adjustedFundingRateFloor": _hourly(-RATE_PPM_MAX),
            "fundingIntervalHours": 1,
            "disclaimer": False,
        }
        for symbol in context.symbols
    ]


@API.public("GET /fapi/v1/openInterest")
async def open_interest(context: Context, *, symbol: Symbol) -> Json:
    lots = (await context.trader.perpetuals.market(symbol.market)).open_interest
    return {"symbol": symbol.name, "openInterest": size(symbol, lots), "time": now_ms()}


async def _marks(context: Context) -> dict[Symbol, Json]:
    """Return the prices and the funding of all markets. Before the first mark, prices are 0."""
    return {
        symbol: {
            "symbol": symbol.name,
            "markPrice": price(symbol, view.mark or 0),
            "indexPrice": price(symbol, view.index or 0),
            "estimatedSettlePrice": price(symbol, view.mark or 0),  # a market ends at its mark
            "lastFundingRate": _hourly(view.rate_ppm),
            "interestRate": _hourly(INTEREST_PPM),
            "nextFundingTime": view.rate_until_ms,
            "time": now_ms(),
        }
        for view in await context.trader.perpetuals()
        if (symbol := context.symbols.of_market(view.symbol))
    }


def _hourly(rate_ppm: int) -> str:
    return fraction(Decimal(rate_ppm) / QUOTED_HOURS)
