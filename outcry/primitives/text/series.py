"""Tables whose lines have times, such as prices and order flow.

    rows = read_series(text, ["price"], needed=["price"], numbers=["price"])
    lines = oldest_first([(row.line, row.time_ms, row.cells["price"]) for row in rows])

Columns may have the names that they have in Outcry's trades, candles and export, and in the
downloads of other exchanges.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import partial
from itertools import pairwise
from typing import Final, NamedTuple, TypeVar

from outcry.primitives.text.local_dates import day_form, in_iso
from outcry.primitives.text.tables import LineRefused, read_table, written_name
from outcry.primitives.text.times import MS_OF_DIGITS, read_time

T = TypeVar("T")

TIME: Final = "time_ms"
UNITLESS_STEP_MIN: Final = 100  # times without a unit that are closer on average may be seconds
_MILLISECONDS: Final = (TIME, "timestamp_ms", "start_ms")
_SECONDS: Final = ("time_s", "seconds")
_UNITLESS: Final = ("timestamp", "unix", "datetime", "date_time", "time", "time_utc", "open_time")
_ALIASES: Final = {
    TIME: (*_MILLISECONDS, *_SECONDS, *_UNITLESS, "start", "date", "date_utc"),
    "price": ("price_usd", "limit_price", "close", "last"),
    "market": ("symbol", "asset", "pair", "ticker"),
}
_EXTRA: Final = ("date", "zone", "type", "number", "height")
_UNIT_UNCLEAR: Final = (
    "could be milliseconds, seconds or days: name the column time_ms or time_s, or write dates"
)
_SLASHED = re.compile(r"((0?[1-9]|1[0-2])/){2}\d{4}", re.ASCII)
_TIME_OF_DAY = re.compile(r"\d\d?:.*", re.ASCII)
_ZONE = re.compile(r"UTC([+-]\d\d:\d\d)", re.ASCII)
_NUMBER = re.compile(r"\d{1,24}(\.\d{1,24})?", re.ASCII)
_SHORTENED = re.compile(r"\d([.,]\d+)?E\+\d+", re.ASCII | re.IGNORECASE)


class Row(NamedTuple):
    """A file's row: `cells` by column, empty where it has none; numbers have a point at most."""

    line: int
    time_ms: int
    cells: dict[str, str]


def read_series(
    text: str, columns: Sequence[str], *, needed: Sequence[str], numbers: Sequence[str]
) -> Iterator[Row]:
    """The lines of a table. Their times are since 1970, or count from anywhere in milliseconds.

    Errors: `LineRefused`.
    """
    columns, needed, numbers = ([TIME, *names] for names in (columns, needed, numbers))
    head_line, name = written_name(text, TIME, needed=needed, aliases=_ALIASES)
    rows = partial(read_table, text, columns, needed=needed, aliases=_ALIASES, extra=_EXTRA)
    form = day_form(_with_day(cells) for _, cells in rows())
    clock, times = _Clock(name), set()
    for line, cells in rows(numbers=numbers):
        try:
            time_ms = clock.read(_with_zone(in_iso(_with_day(cells), form), cells))
        except ValueError as error:
            raise LineRefused(line, f"{name} {error}") from None
        times.add(time_ms)
        yield Row(line, time_ms, cells)
    if clock.is_unit_assumed and max(times) - min(times) < (len(times) - 1) * UNITLESS_STEP_MIN:
        raise LineRefused(head_line, f"{name} {_UNIT_UNCLEAR}")


def oldest_first(lines: list[tuple[int, int, T]]) -> list[tuple[int, int, T]]:
    """(line, time, value) of a file, reversed if the newest is first.

    Errors: `LineRefused` if they are in neither order, because a time is then probably mistyped.
    """
    is_falling = None
    for (_, above_ms, _), (line, time_ms, _) in pairwise(lines):
        if time_ms == above_ms:
            continue
        if is_falling is None:
            is_falling = time_ms < above_ms
        if is_falling != (time_ms < above_ms):
            how = "later" if is_falling else "earlier"
            why = f"its time is {how} than that of the line above: sort the lines by time"
            raise LineRefused(line, why)
    return lines[::-1] if is_falling else lines


def price_rows(rows: Iterable[Row]) -> list[Row]:
    """The rows that are meant as prices. Printed trades share times, so their numbers sort them."""
    found = [row for row in rows if not _is_payment(row)]
    if all(
        "height" in row.cells and _NUMBER.fullmatch(row.cells.get("number", "")) for row in found
    ):
        found.sort(key=lambda row: Decimal(row.cells["number"]))
    return found


def _is_payment(row: Row) -> bool:
    """Whether this is a line of `outcry export` that has no price, such as a deposit."""
    return bool(row.cells.get("zone") and row.cells.get("type")) and not row.cells["price"]


def _with_day(cells: Mapping[str, str]) -> str:
    """A line's time, with its day if that has a column of its own."""
    is_split = "date" in cells and _TIME_OF_DAY.fullmatch(cells[TIME])
    return f"{cells['date']} {cells[TIME]}" if is_split else cells[TIME]


def _with_zone(time: str, cells: Mapping[str, str]) -> str:
    zone = _ZONE.fullmatch(cells.get("zone", ""))
    return time + zone[1] if zone and ":" in time else time


class _Clock:
    """Reads times that are all written alike: the first one shows how."""

    def __init__(self, column: str) -> None:
        self._column = column
        # Digits of times since 1970; 0: units from anywhere; -1: dates.
        self._written: int | None = None

    @property
    def is_unit_assumed(self) -> bool:
        """Whether neither the times nor the name of their column show that they are ms."""
        return self._written == 0 and self._column not in _MILLISECONDS + _SECONDS

    def read(self, cell: str) -> int:
        """The time in a cell, in milliseconds. Errors: ValueError."""
        if _SHORTENED.fullmatch(cell):
            raise ValueError(
                f"{cell} was shortened by a spreadsheet: format the column as whole numbers there, "
                "and save the file again"
            )
        digits = len(cell.partition(".")[0]) if _NUMBER.fullmatch(cell) else -1
        written = digits if digits in MS_OF_DIGITS else min(digits, 0)
        if self._written is None:
            self._written = written
        elif self._written == 0 and digits > 0:  # they may count up to any length
            written = 0
        if written < 0 <= self._written:
            raise ValueError(f"{cell!r} is not a number like those above")
        if written != self._written:
            raise ValueError(f"{cell} has a different unit than those above: use one unit for all")
        if _SLASHED.match(cell):
            raise ValueError(f"{cell} could begin with the day or the month: write 2026-01-05")
        if written:
            return read_time(cell)
        time_ms = Decimal(cell) * (1_000 if self._column in _SECONDS else 1)
        if time_ms % 1 and self.is_unit_assumed:
            raise ValueError(f"{cell} {_UNIT_UNCLEAR}")
        if time_ms % 1:
            raise ValueError(f"{cell} is not a whole number of milliseconds: 1.5 seconds are 1500")
        return int(time_ms)
