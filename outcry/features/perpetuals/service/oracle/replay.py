"""Replays prices from a file in a loop.

    time_ms,market,ticks,spread
    0,BTC-PERP,600000,120
    1000,BTC-PERP,600150,95

A line holds from its time since the genesis until the next one of its market. A second after the
last line the file begins anew. It may have a `price` in dollars instead of `ticks`, and no head.
If its times are dates, the earliest is the genesis.
"""

import re
from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from pathlib import Path
from typing import Final

from outcry.exchange.types.genesis import DOLLARS
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.service.oracle.simulated import Point
from outcry.node.faults import ConfigInvalid
from outcry.primitives.text.series import Row, oldest_first, price_rows, read_series
from outcry.primitives.text.tables import CODE_PAGE, LineRefused
from outcry.primitives.text.text_files import TextUnreadable, read_text

FILE_BYTES_MAX: Final = 1 << 26  # a longer file is refused with E430
TIME_MS_MAX: Final = 10 * 365 * 86_400_000  # a later time counts from 1970, and then all must
LAST_LINE_MS: Final = 1_000  # for so long the last line holds
_HEAD: Final = ("time_ms", "market", "ticks", "spread")
_NUMBERS: Final = ("ticks", "price", "spread")
_NUMBER = re.compile(r"\d{1,18}(\.\d{1,18})?([eE][+-]?\d\d?)?", re.ASCII)
_WORD = re.compile(r"[^\W_]+")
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
        text = read_text(path, bytes_max=FILE_BYTES_MAX, fallback=CODE_PAGE)
        return Replay(_lines(text, path.stem, markets))
    except LineRefused as error:
        raise ConfigInvalid(f"{path}, line {error.line}: {error}") from None
    except TextUnreadable as error:
        raise ConfigInvalid(f"{path}: {error}") from None
    except OSError as error:
        raise ConfigInvalid(
            f"cannot read the prices in {path} ({error.strerror}); correct source under [oracle], "
            "where a path is relative to node.toml"
        ) from None


def _lines(text: str, name: str, markets: Sequence[Terms]) -> dict[str, list[tuple[int, Point]]]:
    """(time, point) by asset, of a file with this `name`. Errors: `LineRefused`."""
    named = {it.asset + end: it for it in markets for end in ("", "PERP", *DOLLARS)}
    known = ", ".join(item.market.symbol for item in markets)
    rows = price_rows(_rows(text))
    if not rows:
        raise LineRefused(1, "no line has a price")
    only = "" if any(row.cells["market"] for row in rows) else _only_asset(text, name, named)
    first_ms = min(row.time_ms for row in rows)
    genesis_ms = first_ms if first_ms > TIME_MS_MAX else 0
    found: dict[str, list[tuple[int, int, Point]]] = {}
    for line, time_ms, cells in rows:
        terms = named.get(only or "".join(_WORD.findall(cells["market"].upper())))
        if terms is None:
            raise LineRefused(line, f"{cells['market']!r} is not a market; write one of {known}")
        if not genesis_ms and time_ms > TIME_MS_MAX:
            raise LineRefused(line, f"{time_ms} is too late; count milliseconds from the genesis")
        found.setdefault(terms.asset, []).append((line, time_ms, _point(line, cells, terms.tick)))
    return {
        asset: [(time_ms - genesis_ms, point) for _, time_ms, point in oldest_first(lines)]
        for asset, lines in found.items()
    }


def _only_asset(text: str, name: str, named: Mapping[str, Terms]) -> str:
    """The one asset that a file's name and its title speak of. Errors: `LineRefused`."""
    title = text.partition("\n")[0]
    words = _WORD.findall(f"{name} {title}".upper())
    assets = {named[word].asset for word in words if word in named}
    if len(assets) != 1:
        why = "it is unclear which market these prices are of"
        raise LineRefused(1, f"{why}; add a column market, or give the file a name such as btc.csv")
    return assets.pop()


def _rows(text: str) -> Iterator[Row]:
    """A file whose first line begins with a number gets the head. Errors: `LineRefused`."""
    first, head = _FIRST_LINE.search(text), ""
    if first is not None and (headless := _HEADLESS.match(first[0])):
        parting = headless[1]
        head = parting.join(_HEAD[: first[0].count(parting) + 1]) + "\n"
    added, whole = head.count("\n"), head + text
    try:
        for row in read_series(whole, (*_HEAD[1:], "price"), needed=(), numbers=_NUMBERS):
            yield row._replace(line=row.line - added)
    except LineRefused as error:
        raise LineRefused(max(1, error.line - added), str(error)) from None


def _point(line: int, cells: Mapping[str, str], tick: Fraction) -> Point:
    """Parse one row of a price file.

    Errors: `LineRefused`.
    """
    if bool(cells["ticks"]) == bool(cells["price"]):
        raise LineRefused(line, "write either ticks or a price in dollars")
    price = _whole(line, cells, "ticks") * tick if cells["ticks"] else _number(line, cells, "price")
    if not price:
        raise LineRefused(line, '0 is not a price; to report it, set fault = "zero" under [oracle]')
    return Point(price, _whole(line, cells, "spread") if cells["spread"] else 0)


def _number(line: int, cells: Mapping[str, str], column: str) -> Fraction:
    """Parse a cell as an unsigned number.

    Errors: `LineRefused`.
    """
    if not _NUMBER.fullmatch(cells[column]):
        raise LineRefused(
            line, f"{column} is {cells[column]!r}; write a number without a sign, such as 600"
        )
    return Fraction(cells[column])


def _whole(line: int, cells: Mapping[str, str], column: str) -> int:
    """Parse a cell as an unsigned integer.

    Errors: `LineRefused`.
    """
    number = _number(line, cells, column)
    if number.denominator != 1:
        raise LineRefused(line, f"{column} is {cells[column]}; write a whole number")
    return number.numerator
