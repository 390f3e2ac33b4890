"""Files with prices or order flow: a table whose lines have times.

for row in read_rows(Path("prices.csv"), ["time_ms", "price"], numbers=["price"]):
    row.line, row.time_ms, row.cells

Spreadsheets' files work too, with other separators and encodings, a title, and other usual names of
columns. The newest line may be first. Decimal commas work if all numbers of the file agree. Times
can be Unix times or dates, all in one form; with slashes, some line has to show which number is the
month. Other numbers are milliseconds, or seconds in a column `time_s`.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from outcry.devnet.faults import LineUnreadable
from outcry.primitives.text.series import Row, read_series
from outcry.primitives.text.tables import CODE_PAGE, LineRefused
from outcry.primitives.text.text_files import TextUnreadable, read_text

FILE_BYTES_MAX: Final = 1 << 28  # a longer file is refused with E933


def read_rows(
    path: Path, columns: Sequence[str], *, needed: Sequence[str], numbers: Sequence[str]
) -> Iterator[Row]:
    """The lines of the table in a file, as `read_series` gives them. Errors: `LineUnreadable`."""
    with reading(path):
        text = read_text(path, bytes_max=FILE_BYTES_MAX, fallback=CODE_PAGE)
        yield from read_series(text, columns, needed=needed, numbers=numbers)


@contextmanager
def reading(path: Path) -> Iterator[None]:
    """Raise what is wrong with a file or one of its lines as `LineUnreadable`."""
    try:
        yield
    except LineRefused as error:
        raise LineUnreadable(path, error.line, str(error)) from None
    except TextUnreadable as error:
        why = f"the file cannot be read: {error.why}"
        raise LineUnreadable(path, error.line or 1, why) from None
    except OSError as error:
        raise LineUnreadable(path, 1, f"the file cannot be read ({error.strerror})") from None
