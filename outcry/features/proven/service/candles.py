"""Candles of proven markets. A trade counts when it is matched, and stays if it becomes void."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from outcry.exchange import Event
from outcry.features.proven.service.tables import CANDLES, ProvenCandleRow
from outcry.features.proven.types.events import ProvenFilled
from outcry.features.proven.types.terms import ProvenMarket
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import CandleRow, Index
from outcry.storage.candles import STORED_MS, CandleSeries, joined


def series_of(market: ProvenMarket) -> str:
    """The name of a market's candles. They are in ticks and lots, so other steps begin new ones."""
    return f"{market.symbol} {market.lot_units} {market.tick_units}"


def candle_rows(
    events: Sequence[Event], markets: Sequence[ProvenMarket], time_ms: int
) -> Iterator[ProvenCandleRow]:
    """What the trades of one block add to the candles that are stored."""
    trades: defaultdict[str, list[CandleRow]] = defaultdict(list)
    for fill in events:
        if isinstance(fill, ProvenFilled) and not fill.is_maker:
            price, lots = fill.ticks, fill.lots
            alone = CandleRow(time_ms, price, price, price, price, lots, price * lots, 1)
            trades[fill.symbol].append(alone)
    for market in markets:
        if market.symbol in trades:
            series, candle = series_of(market), joined(time_ms, trades[market.symbol])
            for length in STORED_MS:
                yield ProvenCandleRow(series, length, time_ms - time_ms % length, *candle[1:])


def newest_candles(
    index: Index, market: ProvenMarket, interval: str, limit: int, to_ms: int | None = None
) -> list[CandleRow]:
    """The last `limit` candles that begin before `to_ms`, oldest first."""
    return index.newest_candles(
        _stored(market), interval, AMOUNT_MAX if to_ms is None else to_ms, limit
    )


def day_or_last_price(index: Index, market: ProvenMarket, now_ms: int) -> CandleRow | int | None:
    """The last 24 hours as one candle or, if they had no trade, the price of the last one."""
    if day := index.last_day(_stored(market), now_ms):
        return day
    return next((candle.close for candle in newest_candles(index, market, "1m", 1)), None)


def _stored(market: ProvenMarket) -> CandleSeries:
    return CandleSeries(CANDLES.name, "series", series_of(market))
