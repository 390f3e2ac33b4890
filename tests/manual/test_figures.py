"""Limits and defaults on the pages of the manual are those of the program.

Each page with limits has a file in `figures/`. Its `FIGURES` are parts of sentences, made from the
program's own constants; `EXPLAINED` has those that no constant holds, each with the reason.
"""

import importlib.util
import re
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.manual.pages import GENERATED, PAGES, prose

FOLDER = Path(__file__).parent / "figures"
# Where a sentence says how much there may be, or what holds if you say nothing.
CLAIM = re.compile(
    r"(?:\b(?:at most|at least|up to|no more than|no fewer than|fewer than|by default|default:?"
    r"|maximum(?: of)?|minimum(?: of)?|limit(?: of)?)\b|≤|≥)"
    r"[ `]{1,2}(?:(?:the|a|an|is|are) )?\d[\d.,]*",
    re.IGNORECASE,
)
MEASURED = {"docs/benchmarks.md"}  # its figures come from the commands beside them


def file_of(page: str) -> Path:
    return (FOLDER / page.removeprefix("docs/").lower().replace("-", "_")).with_suffix(".py")


def figures_of(page: str) -> SimpleNamespace:
    """What `figures/` has for a page, in folders like those of `docs/`."""
    path = file_of(page)
    if not path.exists():
        return SimpleNamespace(FIGURES=[], EXPLAINED={})
    spec = importlib.util.spec_from_file_location(f"_figures_{path.stem}", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return SimpleNamespace(FIGURES=module.FIGURES, EXPLAINED=getattr(module, "EXPLAINED", {}))


def unproved(text: str, parts: list[str]) -> list[str]:
    """The claims in a text that no part of it covers."""
    covered = [match.span() for part in parts for match in re.finditer(re.escape(part), text)]
    return [
        text[max(0, claim.start() - 40) : claim.end() + 30]
        for claim in CLAIM.finditer(text)
        if not any(start <= claim.start() and claim.end() <= end for start, end in covered)
    ]


@pytest.mark.parametrize("page", PAGES)
def test_the_page_says_what_the_program_does(page):
    text, known = prose(PAGES[page]), figures_of(page)
    assert [part for part in [*known.FIGURES, *known.EXPLAINED] if part not in text] == []


@pytest.mark.parametrize("page", sorted(set(PAGES) - GENERATED - MEASURED))
def test_every_limit_on_the_page_is_the_programs(page):
    known = figures_of(page)
    assert unproved(prose(PAGES[page]), [*known.FIGURES, *known.EXPLAINED]) == []


def test_every_file_of_figures_belongs_to_a_page():
    assert set(FOLDER.rglob("*.py")) <= set(map(file_of, PAGES))


def test_a_limit_that_nothing_computes_is_found():
    text = "An account has at most 32 keys, and up to 16 subaccounts."
    assert len(unproved(text, ["at most 32 keys"])) == 1
    assert unproved(text, ["at most 32 keys", "up to 16 subaccounts"]) == []
