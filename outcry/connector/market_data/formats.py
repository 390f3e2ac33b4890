"""Numbers, periods and events as Binance writes them.

Clients infer a precision from the number of decimal places, so all prices of a market have equally
many, and so do all its sizes.
"""

from collections.abc import Iterable
from decimal import Decimal
from functools import cache
from typing import Annotated, TypedDict

import msgspec

from outcry.answers.markets import Level
from outcry.client.amounts import plain
from outcry.connector.api import Context, Json, invalid, now_ms
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol
from outcry.exchange.types.genesis import PPM

TIME_MS_MIN = 10**12  # nodes tell the unit of a time by its digits, so other times count as these
TIME_MS_MAX = 10**13 - 2

AnyLimit = Annotated[int, msgspec.Meta(ge=1)]  # as at Binance, one that is too high is lowered


class Period(TypedDict):
    start_ms: int | None
    end_ms: int | None


def period(start_time: int | None, end_time: int | None) -> Period:
    """Convert Binance's period, which includes its end, to the SDK's arguments."""
    start, end = (
        None if time is None else min(max(time, TIME_MS_MIN), TIME_MS_MAX)
        for time in (start_time, end_time)
    )
    return {"start_ms": start, "end_ms": None if end is None else end + 1}


def selected(
    context: Context, symbol: Symbol | None, symbols: list[Symbol] | None = None
) -> list[Symbol]:
    """Return the markets that a request names, each once, or else all."""
    if symbol and symbols is not None:
        raise ApiError(Code.BAD_COMBINATION)
    if symbols == []:
        raise invalid("symbols")
    return [symbol] if symbol else list(dict.fromkeys(symbols or context.symbols))


@cache
def places(step: Decimal) -> int:
    """Count the decimal places of a tick or a lot."""
    return len(plain(step).partition(".")[2])


def price(symbol: Symbol, ticks: int) -> str:
    return _multiple(ticks, symbol.grid.price_step)


def size(symbol: Symbol, lots: int) -> str:
    return _multiple(lots, symbol.grid.size_step)


def levels(symbol: Symbol, side: Iterable[Level]) -> list[tuple[str, str]]:
    return [(price(symbol, ticks), size(symbol, lots)) for ticks, lots in side]


def fraction(ppm: int | Decimal) -> str:
    return plain(Decimal(ppm) / PPM)


def event(kind: str, symbol: Symbol) -> Json:
    """Return the fields with which every event of a market begins."""
    return {"e": kind, "E": now_ms(), "s": symbol.name}


def _multiple(count: int, step: Decimal) -> str:
    return f"{count * step:.{places(step)}f}"
