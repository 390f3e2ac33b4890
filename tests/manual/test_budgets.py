"""Each part of the manual keeps to its number of words, code and tables included.

A part that outgrows its budget says too much: move details to the help texts and docstrings from
which the reference is generated, rather than raise the budget.
"""

import pytest

from tests.manual.pages import PAGES

pytestmark = pytest.mark.lint

# A page belongs to the longest prefix that it has here, below docs/.
PARTS = {
    "start": (2_000, ["README.md", "troubleshooting.md"]),
    "trading and feeds": (22_000, ["trading/", "feeds/"]),
    "programming": (9_000, ["programming/"]),
    "operations": (18_000, ["operations/"]),
    "internals": (25_000, ["internals/", "architecture.md", "fairness.md"]),
    "benchmarks": (4_000, ["benchmarks.md", "dependencies.md", "internals/benchmarking.md"]),
}
REFERENCE = ("docs/reference/", "docs/errors.md", "docs/examples/")  # these have no budget
WORDS = {
    path.removeprefix("docs/"): len(text.split())
    for path, text in PAGES.items()
    if path.startswith("docs/") and not path.startswith(REFERENCE)
}


def part_of(page: str) -> str | None:
    prefixes = {prefix: part for part, (_, listed) in PARTS.items() for prefix in listed}
    return prefixes.get(max(filter(page.startswith, prefixes), key=len, default=""))


@pytest.mark.parametrize("part", PARTS)
def test_a_part_keeps_to_its_budget(part):
    pages = sorted((words, page) for page, words in WORDS.items() if part_of(page) == part)
    total, budget = sum(words for words, _ in pages), PARTS[part][0]
    figures = ", ".join(f"{page} {words:,}" for words, page in reversed(pages))
    assert total <= budget, f"{part} has {total:,} words of {budget:,}: {figures}"


def test_every_page_counts_for_a_part():
    assert [page for page in WORDS if part_of(page) is None] == []
