"""The dollar price of the stablecoin in which positions and loans are settled. No I/O.

    rate = rate_of(sources, "USDC", now_ms)     # at 0.9, BTC at 54,000 dollars is 60,000 USDC

Source: docs/operations/oracle.md, Stablecoins.

The rate is the median of the quotes near the median of the moving books, or of all books if none
moves. Resting books may be frozen at one dollar, so if the only moving book contradicts them, there
is no rate. The own book and simulated sources are not converted.

Crypto.com's "USD" counts as a dollar, although it is a bundle with stablecoins. No source quotes in
USDT.
"""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from statistics import median
from typing import Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.service.oracle.source import Source

RATE_AGE_MS_MAX: Final = 30_000  # an older quote of a stablecoin is dropped
RATE_SOURCES_MIN: Final = 2  # there is no rate unless so many quotes
RATE_DISTANCE_PPM_MAX: Final = 5_000  # are this near to the median


def rates_of(sources: Sequence[Source], coin: str, now_ms: int) -> dict[Source, Fraction]:
    """The dollars that each exchange has lately quoted for one `coin`."""
    found = {}
    for source in sources:
        if source.kind == "exchange":
            quote = source.quiet_quote(coin) or source.quote(coin, now_ms)
            if quote is not None and abs(now_ms - quote.time_ms) <= RATE_AGE_MS_MAX:
                found[source] = quote.price
    return found


def rate_of(sources: Sequence[Source], coin: str, now_ms: int) -> Fraction | None:
    """The dollars that one `coin` is worth; None if too few exchanges agree.

    Books that stand still may be frozen at one dollar, so they cannot outvote one that moves.
    They only break a tie between moving ones.
    """
    rates = rates_of(sources, coin, now_ms)
    if not rates:
        return None
    moving = [rate for source, rate in rates.items() if source.quiet_quote(coin) is None]
    overall = median(rates.values())
    rate = _agreed(rates.values(), median(moving or [overall]))
    if rate is None and len(moving) % 2 == 0:
        return _agreed(rates.values(), median([*moving, overall]))
    return rate


def _agreed(rates: Iterable[Fraction], middle: Fraction) -> Fraction | None:
    """The median of the rates near `middle`; None if they are too few."""
    distance_max = middle * RATE_DISTANCE_PPM_MAX / PPM
    agreeing = [rate for rate in rates if abs(rate - middle) <= distance_max]
    return median(agreeing) if len(agreeing) >= RATE_SOURCES_MIN else None
