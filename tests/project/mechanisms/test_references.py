"""Generated references are in docs/reference/, and no written page has a copy of their entries."""

import re

import pytest

from tests.manual.pages import GENERATED, PAGES

pytestmark = pytest.mark.lint

ENTRY = re.compile(r"^\| `E\d{3}` `\w+`|^- `await [\w.]+\(.*`\n\n  ", re.MULTILINE)


def test_no_written_page_has_entries_of_a_reference():
    assert [page for page in PAGES.keys() - GENERATED if ENTRY.search(PAGES[page])] == []


@pytest.mark.parametrize("reference", sorted(GENERATED))
def test_a_copy_of_a_reference_is_found(reference):
    assert ENTRY.search(f"# A guide\n\n{PAGES[reference]}")
