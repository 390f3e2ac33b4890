"""Replays prices from a file in a loop.

    time_ms,market,ticks,spread
    0,BTC-PERP,600000,120
    1000,BTC-PERP,600150,95

A line holds from its time since the genesis until the next one of its market. A second after the
last line the file begins anew. It may have a `price` in dollars instead of `ticks`, and no head.
"""

import re
from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from pathlib import Path
from typing import Final

from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.service.oracle.simulated import Point
from outcry.node.faults import ConfigInvalid
from outcry.primitives.text.tables import LineRefused, Row, read_table
from outcry.primitives.text.text_files import TextUnreadable, read_text

FILE_BYTES_MAX: Final = 1 << 26  # a longer file is refused with E430
TIME_MS_MAX: Final = 10 * 365 * 86_400_000  # so is a later time: it would count from 1970
LAST_LINE_MS: Final = 1_000  # for so long the last line holds
_HEAD: Final = ("time_ms", "market", "ticks", "spread")
_NUMBERS: Final = ("time_ms", "ticks", "price", "spread")
_NUMBER = re.compile(r"\d{1,18}(\.\d{1,18})?", re.ASCII)
_FIRST_LINE = re.compile(r"^(?!#)[^\w\n]*\w.*", re.MULTILINE)
_HEADLESS = re.compile(r'\s*"?\d+"? *([,;\t|])', re.ASCII)


class Replay:
    """A series of recorded prices that repeats.

    `lines` are (time, point) by asset, ascending; there is at least one.
    """

    def __init__(self, lines: Mapping[str, Sequence[tuple[int, Point]]]) -> None:
        self._lines = lines
        self._length_ms = max(found[-1][0] for found in lines.values()) + LAST_LINE_MS

    def at(self, asset: str, elapsed_ms: int) -> Point | None:
        """The price so long after the genesis; None before the first line of an asset."""
        lines = self._lines.get(asset)
        if not lines or elapsed_ms < lines[0][0]:
            return None
        # Before an asset's first line its last one of the pass before still holds.
        passed = bisect_right(lines, elapsed_ms % self._length_ms, key=lambda line: line[0])
        return lines[passed - 1][1]


def read_replay(path: Path, markets: Sequence[Terms]) -> Replay:
    """The prices of these `markets` in a file. Errors: `ConfigInvalid`."""
    try:
        return Replay(_lines(read_text(path, bytes_max=FILE_BYTES_MAX), markets))
    except LineRefused as error:
        raise ConfigInvalid(f"{path}, line {error.line}: {error}") from None
    except TextUnreadable as error:
        raise ConfigInvalid(f"{path}: {error}") from None
    except OSError as error:
        raise ConfigInvalid(
            f"cannot read the prices in {path} ({error.strerror}); correct source under [oracle], "
            "where a path is relative to node.toml"
        ) from None


def _lines(text: str, markets: Sequence[Terms]) -> dict[str, list[tuple[int, Point]]]:
    """Errors: `LineRefused`."""
    named = {name: terms for terms in markets for name in (terms.asset, terms.market.symbol)}
    found: dict[str, list[tuple[int, Point]]] = {}
    for line, cells in _rows(text):
        terms = named.get(cells["market"].upper())
        if terms is None:
            known = ", ".join(item.market.symbol for item in markets)
            raise LineRefused(line, f"{cells['market']!r} is no market; write one of {known}")
        time_ms, before = _whole(line, cells, "time_ms"), found.setdefault(terms.asset, [])
        if time_ms > TIME_MS_MAX:
            raise LineRefused(line, f"{time_ms} is too late; count milliseconds from the genesis")
        if before and time_ms < before[-1][0]:
            raise LineRefused(line, f"{time_ms} is earlier than a time above; sort the lines")
        before.append((time_ms, _point(line, cells, terms.tick)))
    return found


def _rows(text: str) -> Iterator[Row]:
    """A file whose first line begins with a number gets the head. Errors: `LineRefused`."""
    first, head = _FIRST_LINE.search(text), ""
    if first is not None and (headless := _HEADLESS.match(first[0])):
        parting = headless[1]
        head = parting.join(_HEAD[: first[0].count(parting) + 1]) + "\n"
    added, whole = head.count("\n"), head + text
    try:
        for line, cells in read_table(whole, (*_HEAD, "price"), needed=_HEAD[:2], numbers=_NUMBERS):
            yield line - added, cells
    except LineRefused as error:
        raise LineRefused(max(1, error.line - added), str(error)) from None


def _point(line: int, cells: Mapping[str, str], tick: Fraction) -> Point:
    """Errors: `LineRefused`."""
    if bool(cells["ticks"]) == bool(cells["price"]):
        raise LineRefused(line, "write either ticks or a price in dollars")
    price = _whole(line, cells, "ticks") * tick if cells["ticks"] else _number(line, cells, "price")
    if not price:
        raise LineRefused(line, '0 is no price; to report it, set fault = "zero" under [oracle]')
    return Point(price, _whole(line, cells, "spread") if cells["spread"] else 0)


def _number(line: int, cells: Mapping[str, str], column: str) -> Fraction:
    """Errors: `LineRefused`."""
    if not _NUMBER.fullmatch(cells[column]):
        raise LineRefused(
            line, f"{column} is {cells[column]!r}; write a number without a sign or an exponent"
        )
    return Fraction(cells[column])


def _whole(line: int, cells: Mapping[str, str], column: str) -> int:
    """Errors: `LineRefused`."""
    number = _number(line, cells, column)
    if number.denominator != 1:
        raise LineRefused(line, f"{column} is {cells[column]}; write a whole number")
    return number.numerator
