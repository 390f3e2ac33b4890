"""Markets and sides as traders write them, here and on other exchanges.

market_symbol("xom/usd")     # "XOM-USD"
side_of("BUY")               # Side.BUY
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from outcry.client.faults import AmountOffGrid

if TYPE_CHECKING:
    from outcry.exchange.types.actions import Side

_BETWEEN = re.compile(r"\s*[-/_:\s]\s*")  # the tokens of a pair


def market_symbol(written: str) -> str:
    """The name of a market as the network has it, if there is one between its tokens."""
    return _BETWEEN.sub("-", written.strip()).upper()


def side_of(written: Side | str) -> Side:
    """A side by its name, in capitals or not. Errors: `AmountOffGrid`."""
    from outcry.exchange.types.actions import Side

    if isinstance(written, Side):
        return written
    try:
        return Side[str(written).strip().upper()]
    except KeyError:
        raise AmountOffGrid(f"{str(written)[:40]!r} is not a side; write buy or sell") from None
