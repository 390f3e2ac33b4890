"""Tables in text files, as people, programs and spreadsheets write them.

    for line, cells in read_table(text, ["day", "price"], needed=["price"], numbers=["price"]):
        ...                                               # {"day": "", "price": "1234.5"}

Cells are parted by commas, semicolons, tabs or bars. Above the head there may be a title; the head
names the columns in any order and with capitals, and further ones are left alone. Numbers come with
a point and nothing else, whatever signs they had: all lines together show which sign is which, and
where they do not, nothing is guessed. A table that a command has printed is read with its frame.
"""

import csv
import io
import re
import unicodedata
from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from itertools import islice
from typing import Final, NamedTuple

ROWS_MAX: Final = 1_000_000  # a longer table is refused
CELL_CHARS_MAX: Final = 100  # so is a longer cell in a column that was asked for
HEAD_LINES_MAX: Final = 20  # the head is looked for in so many; in none of them: refused
CODE_PAGE: Final = "cp1252"  # of a table that is not in Unicode; it has all letters of Latin-1
_PARTING: Final = ",;\t|"
_LIKENESS: Final = 0.75  # of two names, from which on one is taken for a slip in the other
_FRAME_BAR = re.compile("[\u2502\u2503]")
_FRAME_LINE = re.compile(r"^([\u2500-\u257f|+][\u2500-\u257f|+: -]*|```\w*)$", re.MULTILINE)
_JSON = re.compile(r'\s*(\[\s*[\[{]|\{\s*")')
_NUMBER = re.compile(r"[+-]?\d[\d.,]*([eE][+-]?\d+)?", re.ASCII)
_SPACED = re.compile(r"[+-]?\d{1,3}([ '\u2019]\d{3})+([.,]\d+)?", re.ASCII)
_GROUPED: Final = {  # by the sign between thousands
    ".": re.compile(r"[+-]?[1-9]\d{0,2}(\.\d{3})+(,\d*)?", re.ASCII),
    ",": re.compile(r"[+-]?[1-9]\d{0,2}(,\d{3})+(\.\d*)?", re.ASCII),
}
_OTHER: Final = {".": ",", ",": "."}
_USUAL: Final = {",": ".", ";": ","}  # where semicolons part cells, commas are in the numbers

Row = tuple[int, dict[str, str]]
"""The number of its line, and its cells by column; empty where the head does not name one."""


class LineRefused(ValueError):
    """A line that is not as it must be; the sentence does not name it, `line` does."""

    def __init__(self, line: int, why: str) -> None:
        super().__init__(why)
        self.line = line


class _Head(NamedTuple):
    """A table's head: its line, what parts its cells, their names, and each column's place."""

    line: int
    parting: str
    written: list[str]
    places: dict[str, int]


def read_table(
    text: str,
    columns: Sequence[str],
    *,
    needed: Sequence[str],
    numbers: Sequence[str] = (),
    aliases: Mapping[str, Sequence[str]] | None = None,
    extra: Sequence[str] = (),
) -> Iterator[Row]:
    """The rows under the head. Empty lines, and those that begin with #, are comments.

    If the head lacks a column, the first of its `aliases` there stands for it. Rows also have
    those `extra` columns that the head names. Errors: `LineRefused`.
    """
    is_printed = bool(_FRAME_BAR.search(text))
    text = _unframed(text)
    head = _find_head(text, columns, needed, aliases or {})
    if head.parting == "," and '"' not in text:
        point: str | None = "."  # no cell can have a comma
    else:
        point = _proven_point(_rows(text, head, columns, ()), numbers)
    usual = "." if is_printed else _USUAL.get(head.parting)
    for line, cells in _rows(text, head, columns, extra):
        for column in numbers:
            cells[column] = _plain(line, cells[column], point, usual)
        yield line, cells


def written_name(
    text: str, column: str, *, needed: Sequence[str], aliases: Mapping[str, Sequence[str]]
) -> tuple[int, str]:
    """The head's line, and the name that a `needed` column has there. Errors: `LineRefused`."""
    head = _find_head(_unframed(text), needed, needed, aliases)
    return head.line, head.written[head.places[column]]


class Sheet(NamedTuple):
    """A table of free text: the column that each name in its `head` stands for, and its `rows`."""

    head: dict[str, str]
    rows: list[Row]


def read_sheet(
    text: str, columns: Mapping[str, Sequence[str]], *, needed: Sequence[str], rows_max: int
) -> Sheet:
    """Read a table whose cells may be long, have several lines, or begin with #.

    `columns` come with their aliases. Rows have only the columns of the head, and the numbers that
    a spreadsheet gives them. Errors: `LineRefused`.
    """
    head = _find_head(text, needed, needed, columns)
    names = _renamed(head.written, list(columns), columns)
    places = {name: place for place, name in enumerate(names) if name in columns}
    _check_head(head.line, names, list(places))
    lines, number = islice(io.StringIO(text), head.line, None), head.line
    rows: list[Row] = []
    try:
        for row in csv.reader(lines, delimiter=head.parting, skipinitialspace=True, strict=True):
            number += 1
            cells = [cell.strip() for cell in row]
            if any(cells[len(names) :]):
                raise LineRefused(number, f"{len(cells)} cells under a head of {len(names)}")
            if any(cells):
                rows.append(
                    (number, {it: "".join(cells[at : at + 1]) for it, at in places.items()})
                )
            if len(rows) > rows_max:
                raise LineRefused(number, f"there are more than {rows_max} rows")
    except csv.Error:
        raise LineRefused(number + 1, "a quote is not closed, or a cell is too long") from None
    if not rows:
        raise LineRefused(head.line, "nothing follows the head")
    return Sheet(dict(zip(head.written, names, strict=True)), rows)


def decimal_sign(cells: Iterable[str]) -> str | None:
    """The sign before decimals, if some of these numbers show it and none shows the other."""
    signs = {_point_of(_unspaced(cell)) for cell in cells} - {None}
    return signs.pop() if len(signs) == 1 else None


def plain_number(cell: str, sign: str | None) -> str | None:
    """A number with a point at most, and any other text as it is; None if it can mean two numbers.

    `sign` is the `decimal_sign` of its table.
    """
    try:
        return _plain(0, cell, decimal_sign([cell]) or sign, None)
    except LineRefused:
        return None


def _unframed(text: str) -> str:
    return _FRAME_BAR.sub("|", _FRAME_LINE.sub("", text))


def _find_head(
    text: str, columns: Sequence[str], needed: Sequence[str], aliases: Mapping[str, Sequence[str]]
) -> _Head:
    """The first line that names all `needed` columns. Errors: `LineRefused`."""
    if _JSON.match(text):
        raise LineRefused(1, "this is JSON and no table: save it as CSV, or leave out --json")
    candidates = []
    for number, line in enumerate(islice(io.StringIO(text), HEAD_LINES_MAX), 1):
        if not line.strip(" \n" + _PARTING) or line.startswith("#"):
            continue
        if len(line) > csv.field_size_limit():
            raise LineRefused(number, "it is too long for the head of a table")
        for parting in _PARTING:
            cells = next(csv.reader([line], delimiter=parting, skipinitialspace=True))
            written = [_name(cell) for cell in cells]
            names = _renamed(written, columns, aliases)
            lacking = [column for column in needed if column not in names]
            if not lacking:
                _check_head(number, names, columns)
                places = {name: place for place, name in enumerate(names)}
                return _Head(number, parting, written, places)
            candidates.append((len(lacking), number, " and ".join(lacking)))
    if not candidates:
        raise LineRefused(text.count("\n"), "nothing follows")
    _, number, fewest = min(candidates)
    raise LineRefused(number, f"the head is not: {','.join(columns)} (it lacks {fewest})")


def _renamed(
    names: list[str], columns: Sequence[str], aliases: Mapping[str, Sequence[str]]
) -> list[str]:
    """The names of a head, with each column's own name in place of the alias that stands for it."""
    meant = {}
    for column in columns:
        if found := [name for name in (column, *aliases.get(column, ())) if name in names]:
            meant[found[0]] = column
    return [meant.get(name, name) for name in names]


def _check_head(number: int, head: Sequence[str], columns: Sequence[str]) -> None:
    for column in columns:
        if head.count(column) > 1:
            raise LineRefused(number, f"the head names {column} twice: leave one of them out")
    missing = [column for column in columns if column not in head]
    for name in head:
        if name not in columns and (near := get_close_matches(name, missing, 1, _LIKENESS)):
            raise LineRefused(number, f"the head has {name}: write {near[0]}, or leave it out")


def _name(cell: str) -> str:
    return re.sub(r"[\s()\[\]/-]+", "_", unicodedata.normalize("NFKC", cell).lower()).strip("_")


def _rows(text: str, head: _Head, columns: Sequence[str], extra: Sequence[str]) -> Iterator[Row]:
    above, parting, written, places = head
    lines, width = io.StringIO(text), len(written)
    deque(islice(lines, above), maxlen=0)
    rows, count = csv.reader(lines, delimiter=parting, skipinitialspace=True, strict=True), 0
    broken_off = 0 if text.endswith("\n") else text.count("\n") + 1
    try:
        for row in rows:
            line = above + rows.line_num
            cells = [cell.strip() for cell in row]
            if not any(cells) or cells[0].startswith("#"):
                continue
            count += 1
            if count > ROWS_MAX:
                raise LineRefused(line, f"there are more than {ROWS_MAX} lines")
            # Spreadsheets leave out what is empty at a line's end. Where a file breaks off it may
            # have been something.
            is_cut = len(cells) < width and line == broken_off
            if is_cut or any(cells[width:]):
                raise LineRefused(line, f"{len(cells)} cells under a head of {width}")
            cells += [""] * (width - len(cells))
            found = {it: cells[places[it]] if it in places else "" for it in columns}
            if max(map(len, found.values())) > CELL_CHARS_MAX:
                raise LineRefused(line, f"a cell has more than {CELL_CHARS_MAX} characters")
            yield line, found | {it: cells[places[it]] for it in extra if it in places}
    except csv.Error as error:
        raise LineRefused(above + rows.line_num, str(error)) from None
    if not count:
        raise LineRefused(above + rows.line_num, "nothing follows the head")


def _proven_point(rows: Iterator[Row], numbers: Sequence[str]) -> str | None:
    """The sign before decimals, if any number shows it. Errors: `LineRefused` if two do."""
    proven: dict[str, str] = {}
    for line, cells in rows:
        for cell in (cells[column] for column in numbers):
            point = _point_of(_unspaced(cell))
            if point is None or point in proven:
                continue
            if proven:
                (other,) = proven.values()
                why = f"{cell} has another decimal sign than {other} above: write points in both"
                raise LineRefused(line, why)
            proven[point] = cell
    return next(iter(proven), None)


def _point_of(cell: str) -> str | None:
    """The sign that can only stand before decimals in this number, or would."""
    if not _NUMBER.fullmatch(cell) or not {".", ","} & set(cell):
        return None
    last = max(_OTHER, key=cell.rfind)
    if _OTHER[last] in cell:
        return last if _GROUPED[_OTHER[last]].fullmatch(cell) else None
    is_grouped = _GROUPED[last].fullmatch(cell)
    if cell.count(last) > 1:
        return _OTHER[last] if is_grouped else None
    return None if is_grouped else last


def _unspaced(cell: str) -> str:
    """A number without spaces or apostrophes between its thousands; anything else as it is.

    Japanese keyboards write wide digits, and French sheets narrow spaces.
    """
    cell = cell if cell.isascii() else unicodedata.normalize("NFKC", cell)
    return re.sub(r"[^\d.,+-]", "", cell) if _SPACED.fullmatch(cell) else cell


def _plain(line: int, cell: str, proven: str | None, usual: str | None) -> str:
    """A number with a point at most; what is none stays as it is. Errors: `LineRefused`."""
    cell = _unspaced(cell)
    signs = {".", ","} & set(cell)
    if not signs or not _NUMBER.fullmatch(cell):
        return cell
    if proven is None and signs != {usual} and any(_GROUPED[one].fullmatch(cell) for one in signs):
        whole, _, part = cell.replace(",", ".").partition(".")
        why = f"{cell} could have thousands or decimals: write {whole}{part} or {whole}.{part}0"
        raise LineRefused(line, why)
    point = proven or usual or "."
    thousands = _OTHER[point]
    if cell.count(point) > 1 or (thousands in signs and not _GROUPED[thousands].fullmatch(cell)):
        return cell
    return cell.replace(thousands, "").replace(point, ".")
