"""Reduces the quotes of several sources to the one price that a validator reports. No I/O.

    price = price_of(market, terms.tick, [(source.kind, quote), ...], now_ms, is_development=False)

A quote is the middle of the best bid and ask. The own book counts only beside three exchanges,
because it is cheap to move. The spread is the median distance of the quotes from the price.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from fractions import Fraction
from math import lcm
from statistics import median, median_high, median_low
from typing import Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.margin import up
from outcry.features.perpetuals.rules.oracle import SOURCES_MIN
from outcry.features.perpetuals.service.oracle.source import Kind, Quote, Source
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.prices import Price

QUOTE_AGE_MS_MAX: Final = 3_000  # an older quote is dropped
MOVING_BOOKS_MIN: Final = 2  # a quiet book counts if so many others move,
QUIET_DISTANCE_PPM_MAX: Final = 500  # and it is no further from their median


@dataclass(frozen=True, slots=True)
class RecordedQuote(Quote):
    """A quote that stands for several sources, which were `spread_ppm` apart."""

    spread_ppm: int = 0


def is_fresh(quote: Quote, now_ms: int) -> bool:
    """Whether a quote counts. One from the future was made before the clock was set back."""
    return abs(now_ms - quote.time_ms) <= QUOTE_AGE_MS_MAX


def fresh_quotes(sources: Sequence[Source], asset: str, now_ms: int) -> dict[Source, Quote]:
    """The sources' fresh quotes of an asset, with those of quiet books that moving ones confirm."""
    found, quiet = {}, {}
    for source in sources:
        if (quote := source.quiet_quote(asset)) and is_fresh(quote, now_ms):
            quiet[source] = quote
        elif (quote := source.quote(asset, now_ms)) and is_fresh(quote, now_ms):
            found[source] = quote
    moving = [quote.price for source, quote in found.items() if source.kind == "exchange"]
    if quiet and len(moving) >= MOVING_BOOKS_MIN:
        middle = median(moving)
        for source, quote in quiet.items():
            if abs(quote.price - middle) * PPM <= middle * QUIET_DISTANCE_PPM_MAX:
                found[source] = quote
    return found


def in_ticks(price: Fraction, tick: Fraction) -> int:
    """Dollars as the nearest number of ticks that a report can hold."""
    return min(round(price / tick), AMOUNT_MAX)


def price_of(
    market: int,
    tick: Fraction,
    quotes: Iterable[tuple[Kind, Quote]],
    now_ms: int,
    *,
    is_development: bool,
) -> Price | None:
    """What to report for a market whose `tick` is this many dollars; None if there is too little.

    The price is the median, and the spread the median distance from it, rounded up.
    """
    counted = _counted(quotes, now_ms, is_development=is_development)
    if not counted:
        return None
    # Integers are much faster than fractions. The factor keeps both medians whole.
    scale = 4 * lcm(*(quote.price.denominator for quote in counted))
    prices = [quote.price.numerator * scale // quote.price.denominator for quote in counted]
    middle = _whole_median(prices)
    distance = _whole_median([abs(price - middle) for price in prices])
    recorded = (quote.spread_ppm for quote in counted if isinstance(quote, RecordedQuote))
    spread_ppm = max([up(distance * PPM, middle) if middle else 0, *recorded])
    ticks = in_ticks(Fraction(middle, scale), tick)
    return Price(market, ticks, min(spread_ppm, AMOUNT_MAX), len(counted))


def _whole_median(even_numbers: Sequence[int]) -> int:
    return (median_low(even_numbers) + median_high(even_numbers)) // 2


def _counted(
    quotes: Iterable[tuple[Kind, Quote]], now_ms: int, *, is_development: bool
) -> Sequence[Quote]:
    """The network's own book is cheap to move: it counts only beside enough others."""
    fresh = [(kind, quote) for kind, quote in quotes if is_fresh(quote, now_ms)]
    own = [quote for kind, quote in fresh if kind == "own book"]
    real = [quote for kind, quote in fresh if kind == "exchange"]
    simulated = [quote for kind, quote in fresh if kind == "simulated" and is_development]
    on_chain = [quote for kind, quote in fresh if kind == "chain"]  # only slow markets have any
    outside = [*real, *on_chain, *simulated]
    if len(outside) >= SOURCES_MIN:
        return [*outside, *own]
    return outside if on_chain or simulated else []
