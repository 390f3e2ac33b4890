"""Daily prices of tokens in a reference token, from the last trades of the markets between them.

A token's price follows from the fewest markets that lead to the reference, the first in the genesis
where there are several, and only from such as have traded. A token without one has no price.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Sequence
from typing import NamedTuple

from outcry.exchange.types.genesis import Market
from outcry.storage import DAY_MS, INTERVALS_MS, Index


class Prices(NamedTuple):
    """The prices of one unit of a token: at the start of each day, and lastly now.

    Those before number `first` are not from a trade: the first one's price stands there.
    """

    at: list[float]
    first: int


def usual_reference(markets: Sequence[Market]) -> int:
    """The token in which most markets are quoted, the first of them where there are several."""
    quoted = Counter(market.quote for market in markets)
    return min(quoted, key=lambda token: (-quoted[token], token))


def prices_in(
    index: Index, markets: Sequence[Market], reference: int, days: Sequence[int]
) -> dict[int, Prices]:
    """The prices of all tokens that have one. `days` are the beginnings of successive days."""
    return connected(markets, reference, len(days), lambda market: _traded(index, market, days))


def connected(
    markets: Sequence[Market], reference: int, count: int, ticks_of: Callable[[int], Prices | None]
) -> dict[int, Prices]:
    """The prices of all tokens that have one, from those of markets at `count` times and now."""
    found = {reference: Prices([1.0] * (count + 1), 0)}
    reached = [reference]
    for token in reached:  # it grows meanwhile: the nearest come first
        for number, market in enumerate(markets):
            other = {market.base: market.quote, market.quote: market.base}.get(token)
            if other is None or other in found:
                continue
            traded = ticks_of(number)
            if traded is None:
                continue
            known = found[token]
            step = market.tick_units / market.lot_units  # units of quote for one of base, a tick
            power = 1 if token == market.quote else -1
            found[other] = Prices(
                [a * (ticks * step) ** power for a, ticks in zip(known.at, traded.at, strict=True)],
                max(known.first, traded.first),
            )
            reached.append(other)
    return found


def traded_at(index: Index, market: int, interval: str, times: Sequence[int]) -> Prices | None:
    """The prices of a market in ticks when successive intervals began, and at the end of the last
    one; None where it has never traded."""
    end_ms = times[-1] + INTERVALS_MS[interval]
    candles = index.newest_candles(market, interval, end_ms, len(times) + 1)
    if not candles:
        return None
    starts = [candle.start_ms for candle in candles]
    prices = [candles[0].open, *(candle.close for candle in candles)]
    before = [bisect_left(starts, at) for at in (*times, end_ms)]
    return Prices([prices[count] for count in before], before.count(0))


def _traded(index: Index, market: int, days: Sequence[int]) -> Prices | None:
    """The prices of a market in ticks, None where it has never traded."""
    closes = dict(index.daily_closes(market, days[0], len(days)))
    price = index.price_before(market, days[0])
    first = 0
    if price is None:
        if not closes:
            return None
        begun_ms = min(closes)
        first = days.index(begun_ms) + 1
        (candle,) = index.candles(market, "1d", begun_ms, begun_ms + DAY_MS, 1)
        price = candle.open
    found: list[float] = [price]
    for start_ms in days:
        price = closes.get(start_ms, price)
        found.append(price)
    return Prices(found, first)
