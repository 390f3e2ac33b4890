"""Limits and defaults on the pages of the manual are those of the program.

Each page with limits has a file in `figures/`. Its `FIGURES` are facts, made from the program's own
constants; `EXPLAINED` has those that no constant holds, each with the reason. Only their figures
have to be on the page, so you can reword a sentence without editing them: see `comparison.py`.
"""

import runpy
from pathlib import Path

import pytest

from tests.manual.comparison import Comparison, figures
from tests.manual.pages import GENERATED, PAGES

FOLDER = Path(__file__).parent / "figures"
MEASURED = {"docs/benchmarks.md"}  # its figures come from the commands beside them


def file_of(page: str) -> Path:
    return (FOLDER / page.removeprefix("docs/").lower().replace("-", "_")).with_suffix(".py")


def facts_of(page: str) -> list[str]:
    """Load the facts of a page from `figures/`, which has the same folders as `docs/`."""
    if not file_of(page).exists():
        return []
    names = runpy.run_path(str(file_of(page)))
    return [*names["FIGURES"], *names.get("EXPLAINED", ())]


@pytest.mark.parametrize("page", sorted(set(PAGES) - GENERATED - MEASURED))
def test_the_figures_of_a_page_are_the_programs(page):
    facts = facts_of(page)
    assert [fact for fact in facts if not any(figures(fact))] == [], "a fact needs a figure"
    comparison = Comparison(PAGES[page], facts)
    assert comparison.missing == [], f"correct these figures in {page}"
    assert comparison.unchecked_limits() == [], f"add these limits to {file_of(page)}"


def test_every_file_of_figures_belongs_to_a_page():
    assert set(FOLDER.rglob("*.py")) <= set(map(file_of, set(PAGES) - GENERATED - MEASURED))


FACTS = ["has at most 32 keys", "expires after 10 minutes or 1,000 blocks"]


@pytest.mark.parametrize(
    "page",
    [
        "An account has at most 32 keys. An order expires after 10 minutes or 1,000 blocks.",
        "You can authorize up to 32 of them.\n\nAfter 1000 blocks or ten\nminutes, it is void.",
        "| keys | 32 |\n| lifetime | 10 min; 1,000 blocks |",
    ],
)
def test_any_wording_of_the_right_figures_passes(page):
    comparison = Comparison(page, FACTS)
    assert comparison.missing == comparison.unchecked_limits() == []


@pytest.mark.parametrize(
    ("fact", "page"),
    [
        ("has at most 32 keys", "It has at most 33 keys."),
        ("has at most 32 keys", "You can authorize 33 of them."),
        ("has at most 32 keys", "It has at most 33 keys. A name has 32 letters."),
        ("`--days` | 30 |", "| `--days` | 31 |\n| `--size` | 30 |"),
        ("32 keys", "It has 132 keys."),
        ("a limit of 32", "It has a limit of 32,000."),
        ("waits for 10 minutes", "The wait is 10 seconds."),
        ("waits for a day", "The wait is a week."),
        ("two thirds of the power", "It takes a third of all votes."),
        ("makers pay 1% and takers 2%", "Here makers pay 2% and takers 1%."),
        ("by default `info`", "It begins as `debug`."),
    ],
)
def test_a_wrong_figure_fails_in_any_wording(fact, page):
    assert Comparison(page, [fact]).missing == [fact]


def test_a_figure_of_one_fact_does_not_count_for_another():
    page = "An account has 32 keys. Its subaccounts number 16."
    assert Comparison(page, ["32 keys", "32 subaccounts"]).missing == ["32 subaccounts"]


def test_a_limit_without_a_fact_is_found():
    page = "An account has at most 32 keys, and up to 16 subaccounts."
    assert len(Comparison(page, ["32 keys"]).unchecked_limits()) == 1
    assert Comparison(page, ["32 keys", "16 subaccounts"]).unchecked_limits() == []
