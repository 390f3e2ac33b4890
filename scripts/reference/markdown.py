"""Markdown that reads the same in the repository's web view and on the manual's site."""

import inspect
import re
from collections.abc import Iterable, Sequence

_CODE_SPAN = re.compile(r"(`[^`]+`)")
_MARKUP = re.compile(r"[*<]|\](?=\()|(?<!\w)_(?=\w)")
_PAGE = re.compile(r"\bdocs/([\w/-]+\.md)")
_ROW = re.compile(r"^(\w+(?:, \w+)*)(?:  +|\n +)(?=\S)", re.MULTILINE)


def document(introduction: str, source: str, blocks: Iterable[str]) -> str:
    """Return a whole page. `source` tells contributors where to make a change instead."""
    notice = f"Made by `make reference` from {source}; do not edit."
    return "\n\n".join([introduction.strip(), notice, *filter(None, blocks)]) + "\n"


def inline(text: str) -> str:
    """Return plain text as one line. Code spans stay, and paths of the manual become links."""
    text = text.replace("docs/errors.md", "docs/reference/errors.md")  # the site has only this one
    parts = _CODE_SPAN.split(" ".join(text.split()))
    parts[::2] = [_PAGE.sub(r"[\1](../\1)", _MARKUP.sub(r"\\\g<0>", part)) for part in parts[::2]]
    return "".join(parts)


def paragraphs(docstring: str | None) -> str:
    """Return a docstring, in which indented paragraphs are code, and aligned columns a list."""
    blocks = []
    for block in inspect.cleandoc(docstring or "").split("\n\n"):
        if block.startswith("    "):
            blocks.append(code(inspect.cleandoc(f"\n{block}")))
        elif _ROW.match(block):
            cells = _ROW.split(block)[1:]
            rows = zip(cells[::2], cells[1::2], strict=True)
            blocks.append("\n".join(f"- `{name}`: {inline(text)}" for name, text in rows))
        else:
            blocks.append(inline(block))
    return "\n\n".join(blocks)


def code(text: str) -> str:
    return f"```\n{text}\n```"


def names(items: Iterable[object]) -> str:
    """Return a list of code spans, separated by commas."""
    return ", ".join(f"`{item}`" for item in items)


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table of cells that are Markdown already, or nothing if it has no rows."""
    lines = [_table_row(row) for row in rows]
    return "\n".join([_table_row(head), "|" + "---|" * len(head), *lines]) if lines else ""


def _table_row(cells: Sequence[str]) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |"


def anchor(heading: str) -> str:
    """Return the fragment of a link to a heading."""
    return "#" + re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def contents(headings: Iterable[str]) -> str:
    """Return a line of links to headings of the same page."""
    return " · ".join(f"[{heading}]({anchor(heading)})" for heading in headings)
