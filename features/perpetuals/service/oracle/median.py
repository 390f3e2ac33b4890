"""Reduces the quotes of several sources to the one price that a validator reports. No I/O.

    price = price_of(market, terms.tick, [(source.kind, quote), ...], now_ms, is_development=False)

Source: docs/operations/oracle.md, What a validator reports.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from fractions import Fraction
from math import ceil
from statistics import median
from typing import Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.oracle import SOURCES_MIN
from outcry.features.perpetuals.service.oracle.source import Kind, Quote
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.prices import Price

QUOTE_AGE_MS_MAX: Final = 3_000  # an older quote is dropped


@dataclass(frozen=True, slots=True)
class RecordedQuote(Quote):
    """A quote that stands for several sources, which were `spread_ppm` apart."""

    spread_ppm: int = 0


def is_fresh(quote: Quote, now_ms: int) -> bool:
    """Whether a quote counts. One from the future was made before the clock was set back."""
    return abs(now_ms - quote.time_ms) <= QUOTE_AGE_MS_MAX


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
    middle = median(quote.price for quote in counted)
    distance = median(abs(quote.price - middle) for quote in counted)
    recorded = (quote.spread_ppm for quote in counted if isinstance(quote, RecordedQuote))
    spread_ppm = max([ceil(distance * PPM / middle) if middle else 0, *recorded])
    return Price(market, in_ticks(middle, tick), min(spread_ppm, AMOUNT_MAX), len(counted))


def _counted(
    quotes: Iterable[tuple[Kind, Quote]], now_ms: int, *, is_development: bool
) -> Sequence[Quote]:
    """The network's own book is cheap to move: it counts only beside enough others."""
    fresh = [(kind, quote) for kind, quote in quotes if is_fresh(quote, now_ms)]
    own = [quote for kind, quote in fresh if kind == "own book"]
    real = [quote for kind, quote in fresh if kind == "exchange"]
    simulated = [quote for kind, quote in fresh if kind == "simulated" and is_development]
    outside = [*real, *simulated]
    if len(outside) >= SOURCES_MIN:
        return [*outside, *own]
    return outside if simulated else []
