"""docs/reference/limits.md: public constants and defaults that are named as bounds or rates."""

import ast
import re
from collections.abc import Iterator
from fractions import Fraction
from itertools import pairwise

from scripts.reference import ROOT
from scripts.reference.areas import by_area
from scripts.reference.markdown import contents, document, inline, table
from scripts.reference.sources import Assignment, Source, sources

INTRODUCTION = """
# Limits

These are the bounds of the program, by area and by the file that enforces them. A name says what
is counted, and the remark beside it what happens beyond the bound. Search this page for an
[error code](errors.md) to find the limits that lead to it.

A name such as `Rules.seats_max` is a default. A [setting](settings.md), the genesis or
[governance](../operations/governance.md) may give it another value.
"""
LEFT_OUT = re.compile(r"\.(lab|aged|simulat\w*)(\.|$)|\.__main__")
BOUND = re.compile(
    r"(?!_)(\w+_)?(MAX|MIN|TIMEOUT|DEADLINE|PER_(SECOND|S|MINUTE))(_\w+)?", re.IGNORECASE
)
MILLISECONDS = {"day": 86_400_000, "hour": 3_600_000, "minute": 60_000, "second": 1_000}
BYTES = {"GiB": 2**30, "GB": 10**9, "MiB": 2**20, "MB": 10**6, "KiB": 2**10}
PERCENT = {"PPM": 10_000, "BPS": 100, "PERCENT": 1}
POWERS_FROM = 2**31


def page() -> str:
    found = [(source, rows) for source in sources() if (rows := list(_rows(source)))]
    areas = by_area(found, lambda item: item[0].name)
    blocks = [contents(areas)]
    for area, files in areas.items():
        blocks.append(f"## {area}")
        for source, rows in files:
            blocks += [_caption(source), table(["limit", "value", "remark"], rows)]
    return document(INTRODUCTION, "the constants and their comments", blocks)


def _caption(source: Source) -> str:
    """Return a link to a file, and the first paragraph of its docstring."""
    path = source.path.resolve().relative_to(ROOT).as_posix()
    purpose = (ast.get_docstring(source.tree) or "").split("\n\n")[0]
    return f"**[`{path}`](../../{path})**: {inline(purpose)}"


def _rows(source: Source) -> Iterator[list[str]]:
    if LEFT_OUT.search(source.name) or not re.search(
        "MAX|MIN|TIMEOUT|DEADLINE|PER_|_max|_min", source.text
    ):
        return
    for name, bound in _bounds(source):
        assert bound.value is not None
        try:
            value = ast.literal_eval(bound.value)
        except ValueError:
            value = eval(ast.unparse(bound.value), vars(source.load()))  # noqa: S307 # our source
        if isinstance(value, int | float | Fraction) and not isinstance(value, bool):
            yield [f"`{name}`", quantity(bound.name, value), inline(bound.remark)]


def _bounds(source: Source) -> Iterator[tuple[str, Assignment]]:
    """Yield the bounds of a module, and the defaults of bounds and rates in its public classes."""
    for constant in source.assignments(source.tree):
        if constant.value and BOUND.fullmatch(constant.name):
            yield constant.name, constant
    for scope in source.tree.body:
        if isinstance(scope, ast.ClassDef) and not scope.name.startswith("_"):
            for field in source.assignments(scope):
                is_bound = BOUND.fullmatch(field.name) or scope.name.endswith("Limits")
                is_unset = isinstance(field.value, ast.Constant) and not field.value.value
                if field.value and is_bound and not is_unset:
                    yield f"{scope.name}.{field.name}", field


def quantity(name: str, value: float | Fraction) -> str:
    """Return a value as people write it, in the unit that its name has."""
    words = name.upper().split("_")
    # In BYTES_PER_S only the first unit is that of the value.
    units = {word for before, word in pairwise(["", *words]) if before != "PER"}
    if isinstance(value, Fraction):
        return str(value)
    if units & {"MS", "S", "SECONDS"}:
        return _duration(value if "MS" in units else value * 1_000)
    if "BYTES" in units:
        unit = next((unit for unit, size in BYTES.items() if value and value % size == 0), None)
        return f"{_number(value // BYTES[unit])} {unit}" if unit else _count(value, "byte")
    for unit in units & PERCENT.keys():
        return f"{_number(value / PERCENT[unit])}%"
    return _number(value)


def _duration(ms: float) -> str:
    for unit, size in MILLISECONDS.items():
        if ms >= size and (ms % size == 0 or unit == "second"):
            return _count(ms / size, unit)
    return f"{_number(ms)} ms"


def _count(value: float, unit: str) -> str:
    return f"{_number(value)} {unit}" + ("" if value == 1 else "s")


def _number(value: float) -> str:
    if not isinstance(value, int):
        return f"{value:,.12g}"
    for offset, rest in ((0, ""), (1, " - 1")):
        if value + offset >= POWERS_FROM and (value + offset).bit_count() == 1:
            return f"2^{(value + offset).bit_length() - 1}{rest}"
    return f"{value:,}"
