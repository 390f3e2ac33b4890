"""A validator's report of prices outside the network.

    wire = codec.encode(PriceReport([Price(market, ticks, spread_ppm, sources)]))

It travels in a report link, where answers to storage challenges do, and is none: programs that
know nothing of prices take it for a wrong answer to nobody's question, and drop it.
"""

from typing import Annotated, Final

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized, Record, Unsigned

PRICES_ITEMS_MAX: Final = 128  # in one report; with more it says nothing
REPORT_BYTES_MAX: Final = 4_096  # a larger report says nothing
_TAG: Final = "outcry/prices/1"


class Price(Record, gc=False):
    """The median of a number of `sources` for a market, in its ticks.

    Half of them are no further from it than `spread_ppm`.
    """

    market: Unsigned
    ticks: Unsigned
    spread_ppm: Unsigned
    sources: Unsigned


class PriceReport(Record, tag=_TAG):
    """One validator's prices; of a market that is named twice, the last price counts."""

    prices: Annotated[list[Price], msgspec.Meta(max_length=PRICES_ITEMS_MAX)]


_HEAD: Final = codec.encode(PriceReport([]))[:-1]


def is_price_report(answer: bytes) -> bool:
    """Whether what a report link carries as an answer means to be one."""
    return answer.startswith(_HEAD)


def decode_prices(answer: bytes) -> list[Price]:
    """Those in a report; none for anything else."""
    if not is_price_report(answer):
        return []
    try:
        return codec.decode(PriceReport, answer, bytes_max=REPORT_BYTES_MAX).prices
    except (Malformed, Oversized):
        return []
