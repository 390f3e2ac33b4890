"""Files with prices or order flow: a table whose lines have times.

for row in read_rows(Path("prices.csv"), ["time_ms", "price"], numbers=["price"]):
    row.line, row.time_ms, row.cells
"""

import re
from collections.abc import Iterator, Sequence
from decimal import Decimal
from pathlib import Path
from typing import Final, NamedTuple

from outcry.devnet.faults import LineUnreadable
from outcry.primitives.text.tables import LineRefused, read_table
from outcry.primitives.text.text_files import TextUnreadable, read_text
from outcry.primitives.text.times import MS_OF_DIGITS, read_time

FILE_BYTES_MAX: Final = 1 << 28  # a longer file is refused with E933
TIME: Final = "time_ms"
_NUMBER = re.compile(r"\d{1,24}(\.\d{1,24})?", re.ASCII)
_SHORTENED = re.compile(r"\d([.,]\d+)?E\+\d+", re.ASCII | re.IGNORECASE)


class Row(NamedTuple):
    """A file's row: `cells` by column, empty where it has none; numbers have a point at most."""

    line: int
    time_ms: int
    cells: dict[str, str]


def read_rows(
    path: Path, columns: Sequence[str], *, needed: Sequence[str], numbers: Sequence[str]
) -> Iterator[Row]:
    """The lines of a table. Their times are since 1970, or count from anywhere in milliseconds.

    Errors: `LineUnreadable`.
    """
    try:
        text = read_text(path, bytes_max=FILE_BYTES_MAX)
        clock = _Clock()
        for line, cells in read_table(
            text, [TIME, *columns], needed=[TIME, *needed], numbers=[TIME, *numbers]
        ):
            try:
                time_ms = clock.read(cells[TIME])
            except ValueError as error:
                raise LineRefused(line, f"{TIME} {error}") from None
            yield Row(line, time_ms, cells)
    except LineRefused as error:
        raise LineUnreadable(path, error.line, str(error)) from None
    except TextUnreadable as error:
        why = f"the file cannot be read: {error.why}"
        raise LineUnreadable(path, error.line or 1, why) from None
    except OSError as error:
        raise LineUnreadable(path, 1, f"the file cannot be read ({error.strerror})") from None


class _Clock:
    """Reads times that are all written alike: the first one shows how."""

    def __init__(self) -> None:
        # Digits of times since 1970; 0: milliseconds from anywhere; -1: dates.
        self._written: int | None = None

    def read(self, cell: str) -> int:
        """Errors: ValueError."""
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
            raise ValueError(f"{cell} has another unit than those above: use one unit for all")
        if written:
            return read_time(cell)
        if Decimal(cell) % 1:
            raise ValueError(f"{cell} is not a whole number of milliseconds: 1.5 seconds are 1500")
        return int(Decimal(cell))
