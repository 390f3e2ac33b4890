"""Generated references are up to date, and no written page has a copy of their entries."""

import re

import pytest

from scripts.reference import NAMES, generate
from tests.manual.pages import GENERATED, PAGES

pytestmark = pytest.mark.lint

ENTRY = re.compile(r"^\| `E\d{3}` `\w+`|^- `await [\w.]+\(.*`\n\n  ", re.MULTILINE)


@pytest.mark.parametrize("name", NAMES)
def test_a_reference_is_what_the_code_says(name):
    is_current = PAGES[f"docs/reference/{name}.md"] == generate(name)  # a diff would take minutes
    assert is_current, "run: make reference"


def test_no_written_page_has_entries_of_a_reference():
    assert [page for page in PAGES.keys() - GENERATED if ENTRY.search(PAGES[page])] == []


@pytest.mark.parametrize("reference", ["docs/reference/errors.md", "docs/reference/sdk.md"])
def test_a_copy_of_a_reference_is_found(reference):
    assert ENTRY.search(f"# A guide\n\n{PAGES[reference]}")
