"""The product's source files, and the remarks on their assignments, which Python does not keep."""

import ast
import inspect
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from importlib import import_module
from itertools import pairwise, takewhile
from pathlib import Path
from types import ModuleType
from typing import NamedTuple

from scripts.errors import PACKAGE, packages


class Assignment(NamedTuple):
    """A constant or a field, with the docstring below it or else its comment."""

    name: str
    value: ast.expr | None
    remark: str


@dataclass
class Source:
    """A Python file; `path` leads through the links in `outcry/`."""

    path: Path

    @cached_property
    def text(self) -> str:
        return self.path.read_text(encoding="utf-8")

    @cached_property
    def tree(self) -> ast.Module:
        return ast.parse(self.text)

    @property
    def name(self) -> str:
        """The module's dotted name."""
        parts = self.path.relative_to(PACKAGE.parent).with_suffix("").parts
        return ".".join(parts).removesuffix(".__init__")

    def load(self) -> ModuleType:
        return import_module(self.name)

    def assignments(self, scope: ast.Module | ast.ClassDef) -> Iterator[Assignment]:
        """Yield the assignments to single names in the module itself, or in one of its classes."""
        lines = self.text.splitlines()
        for statement, following in pairwise([*scope.body, None]):
            match statement:
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
                    yield Assignment(
                        name, value, _docstring(following) or _comment(statement, lines)
                    )


def _docstring(statement: ast.stmt | None) -> str:
    match statement:
        case ast.Expr(ast.Constant(str(text))):
            return text
    return ""


def _comment(statement: ast.stmt, lines: list[str]) -> str:
    """Return the comments on the lines of a statement, or else those right above it."""
    own = lines[statement.lineno - 1 : statement.end_lineno]
    found = [line.split("  # ")[1] for line in own if "  # " in line]
    if not found:
        before = map(str.strip, reversed(lines[: statement.lineno - 1]))
        found = [line[2:] for line in takewhile(lambda line: line.startswith("# "), before)][::-1]
    return " ".join(text for text in found if not text.startswith(("noqa", "type:", "--")))


def sources() -> Iterator[Source]:
    """Yield the files of all packages."""
    for package in packages():
        yield from map(Source, sorted((PACKAGE / package).rglob("*.py")))


def field_remarks(kind: type) -> dict[str, str]:
    """Return the remark on each field that a top-level class declares."""
    source = Source(Path(inspect.getfile(kind)))
    [scope] = [
        node
        for node in source.tree.body
        if isinstance(node, ast.ClassDef) and node.name == kind.__name__
    ]
    return {field.name: field.remark for field in source.assignments(scope)}
