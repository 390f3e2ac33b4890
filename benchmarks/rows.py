"""One line of the benchmark table, the table, and `benchmarks/out/latest.json`."""

import sys
from collections.abc import Sequence
from pathlib import Path

import msgspec
from rich.console import Console
from rich.table import Table

OUT_PATH = Path(__file__).parent / "out" / "latest.json"


class Row(msgspec.Struct, frozen=True):
    """A result of Outcry and its reference, both in `unit`; the ratio is `ours` / `peer_value`.

    The reference `peer` is other software, an aim or a limit. Without one, `peer` is empty, and
    `peer_value` and `ratio` are None. `samples` are the single measurements of Outcry. `ours` is
    their median unless the name says otherwise.
    """

    name: str
    ours: float
    peer: str
    peer_value: float | None
    ratio: float | None
    unit: str
    samples: list[float]


def show(rows: Sequence[Row], *, title: str, notes: Sequence[str] = ()) -> None:
    """Print the table to the terminal."""
    table = Table(title=title)
    for heading in ("measurement", "Outcry", "unit", "reference", "its value", "ratio", "samples"):
        table.add_column(heading, justify="left" if heading in _TEXT else "right")
    for row in rows:
        table.add_row(
            row.name,
            _figure(row.ours),
            row.unit,
            row.peer or "-",
            "-" if row.peer_value is None else _figure(row.peer_value),
            "-" if row.ratio is None else f"{row.ratio:.2f}",
            str(len(row.samples)),
        )
    console = Console()
    if not console.is_terminal:
        console = Console(width=_FILE_COLUMNS)
    console.print(table)
    for note in notes:
        console.print(note, markup=False, highlight=False)


def write(rows: Sequence[Row], path: Path = OUT_PATH) -> None:
    """Write the rows as a JSON list, replacing what was there."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(msgspec.json.format(msgspec.json.encode(rows), indent=2) + b"\n")


def report(rows: Sequence[Row], *, title: str, notes: Sequence[str] = ()) -> None:
    """Show the rows, and write them to the file named on the command line, or where all rows go."""
    show(rows, title=title, notes=notes)
    write(rows, *map(Path, sys.argv[1:2]))


_FILE_COLUMNS = 110  # in a file; a terminal has its own width
_TEXT = frozenset({"measurement", "reference", "unit"})


def _figure(value: float) -> str:
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"
