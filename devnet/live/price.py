"""The price that bots trade around: recorded in a file, or a random walk.

feed = PriceFeed(random_walk(seed=1, start=10_000))
feed.at(5_000)       # ticks, five seconds after the beginning
"""

import math
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from random import Random

from outcry.client import Grid, plain
from outcry.client.markets.words import market_symbol
from outcry.devnet.faults import LineUnreadable
from outcry.devnet.rows import read_rows, reading
from outcry.exchange.types.actions import PRICE_TICKS_MAX
from outcry.primitives.text.series import Row, oldest_first, price_rows

STEP_MS = 1_000  # between two steps of the random walk
STEP_DEVIATION = 0.0005  # the standard deviation of the logarithm of one step
PULL = 0.005  # the part of the way back to the start that each step goes

Point = tuple[int, int]
"""Milliseconds since the beginning, and ticks."""


def random_walk(seed: int, start: int) -> Iterator[Point]:
    """Steps without end, the same for a seed; they stay within about 2% of `start` ticks.

    An Ornstein-Uhlenbeck process of the price's logarithm, whose standard deviation in the long run
    is STEP_DEVIATION / sqrt(2 PULL) = 0.5%. So the bots quote within the limit of a market order,
    which follows the simulated index.
    """
    random, distance, time_ms = Random(seed), 0.0, 0
    while True:
        yield time_ms, max(1, round(start * math.exp(distance)))
        distance += random.gauss(0, STEP_DEVIATION) - PULL * distance
        time_ms += STEP_MS


def read_prices(path: Path, grid: Grid) -> list[Point]:
    """The prices in a CSV file with the columns time_ms and price, each at its nearest tick.

    Times may begin anywhere; the first price counts from the beginning.
    Of several prices at one time the last holds. Errors: `LineUnreadable`.
    """
    found = [(row.line, row.time_ms, _ticks(path, row, grid)) for row in _rows_of(path, grid)]
    with reading(path):
        ordered = oldest_first(found)
    first_ms = ordered[0][1]
    return list({time_ms - first_ms: ticks for _, time_ms, ticks in ordered}.items())


def _rows_of(path: Path, grid: Grid) -> list[Row]:
    """The rows of a file's only market, or else of the grid's. Errors: `LineUnreadable`."""
    markets: dict[str, list[Row]] = {}
    market = ""
    rows = read_rows(path, ["price", "market"], needed=["price"], numbers=["price"])
    for row in price_rows(rows):
        market = market_symbol(row.cells["market"]) or market
        markets.setdefault(market, []).append(row)
    if len(markets) > 1:
        market = grid.symbol
    if market not in markets:
        raise LineUnreadable(path, 1, f"no line has a price of the market {grid.symbol}")
    return markets[market]


def _ticks(path: Path, row: Row, grid: Grid) -> int:
    """A row's price at its nearest tick. Errors: `LineUnreadable`."""
    try:
        ticks = round(Decimal(row.cells["price"]) / grid.price_step)
    except (ValueError, ArithmeticError):
        why = f"price {row.cells['price']!r} is not a number such as 1.05"
        raise LineUnreadable(path, row.line, why) from None
    if not 0 < ticks <= PRICE_TICKS_MAX:
        step = plain(grid.price_step)
        why = f"no order can have this price: prices of {grid.symbol} are multiples of {step}"
        raise LineUnreadable(path, row.line, why)
    return ticks


def repeated(points: list[Point]) -> Iterator[Point]:
    """The same prices again and again; the last one stays for `STEP_MS`."""
    began_ms = 0
    while True:
        for time_ms, ticks in points:
            yield began_ms + time_ms, ticks
        began_ms += points[-1][0] + STEP_MS


class PriceFeed:
    """Prices as time passes."""

    def __init__(self, points: Iterator[Point]) -> None:
        self._points = points
        self._ticks = next(points)[1]
        self._next = next(points)

    def at(self, time_ms: int) -> int:
        """The price in ticks at a time that is never before the one asked about last."""
        while self._next[0] <= time_ms:
            self._ticks = self._next[1]
            self._next = next(self._points)
        return self._ticks
