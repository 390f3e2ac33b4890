"""docs/programming/api.md has every route, channel, operation, event, variable and exit code that
there is."""

import re
from typing import get_args

import pytest

from outcry.answers.account_events import EVENT_KINDS
from outcry.answers.markets import BookData, BookView
from outcry.answers.orders import OpenOrderView
from outcry.cli import main
from outcry.node.api import topics
from outcry.node.api.application import ROUTES
from outcry.node.api.sockets.writer import CLOSE_CODES
from outcry.node.config import ApiSection
from tests.manual.pages import PAGES, paragraphs
from tests.test_tidy import ROOT

PAGE = PAGES["docs/programming/api.md"]
PACKAGES = ("cli", "client", "features", "node", "routing", "settlement")  # with listed variables
TOO_LONG, MISTAKE = 1009, 1011  # closed by the server before the stream hears of it; never due


def rows(heading: str) -> dict[str, list[str]]:
    """The tables below a heading: by first cell, without its code marks, the other cells."""
    section = re.split(r"^#+ ", PAGE.partition(f"# {heading}\n")[2], flags=re.MULTILINE)[0]
    lines = [line.split("|")[1:-1] for line in section.splitlines() if line[:1] == "|"]
    return {first.strip(" `"): cells for first, *cells in lines}


def named(cell: str) -> list[str]:
    """What a cell has in code marks."""
    return re.findall(r"`([^`]+)`", cell)


def named_with(subject: str) -> list[list[str]]:
    """Return the other names in code marks of each sentence that names `subject`."""
    sentences = (named(one) for text in paragraphs(PAGE) for one in text.split(". "))
    return [sorted({*names} - {subject}) for names in sentences if subject in names]


def test_every_route_is_on_the_page() -> None:
    listed = {name for cells in rows("Routes").values() for cell in cells for name in named(cell)}
    assert listed == {f"{route.method} {route.path}" for route in ROUTES}


def test_every_channel_has_a_row_with_its_parameters() -> None:
    found = {name: cells for name, cells in rows("Channels").items() if name in topics.TOPICS}
    assert {name: tuple(named(cells[0])) for name, cells in found.items()} == {
        name: kind.fields for name, kind in topics.TOPICS.items()
    }


def test_every_operation_has_a_row_with_its_answer() -> None:
    operations = [str(kind.__struct_config__.tag) for kind in get_args(topics.Request)]
    answers = {str(kind.__struct_config__.tag) for kind in get_args(topics.StreamMessage)}
    found = rows("Operations")
    assert set(operations) < set(found)
    assert {name for op in operations for name in named(found[op][1])} >= answers - {"error"}


def test_the_fields_of_open_orders_are_those_of_the_channel() -> None:
    assert sorted(OpenOrderView.__struct_fields__) in named_with("account")


def test_a_book_of_the_stream_lacks_the_fields_that_the_page_names() -> None:
    lacks = {*BookView.__struct_fields__} - {*BookData.__struct_fields__} - {"market", "height"}
    assert sorted(lacks) in named_with("book")


def test_every_way_to_close_a_stream_has_a_row() -> None:
    found = {int(name) for name in rows("End of a stream") if name.isdigit()}
    assert found == {*CLOSE_CODES.values(), TOO_LONG} - {MISTAKE}


@pytest.mark.parametrize("name", EVENT_KINDS)
def test_an_event_of_an_account_has_a_row_with_its_fields(name: str) -> None:
    found = rows("Orders") | rows("Money and stakes") | rows("Keys, names and rooms")
    found |= rows("Margin and positions")
    assert named(found[name][0]) == [*EVENT_KINDS[name].__struct_fields__]


def test_every_variable_has_a_row() -> None:
    paths = [path for package in PACKAGES for path in (ROOT / "outcry" / package).rglob("*.py")]
    known = {name for path in paths for name in re.findall(r"OUTCRY_[A-Z_]+", path.read_text())}
    assert len(known) > 5
    assert {name for name in rows("The command in scripts") if name.startswith("OUTCRY")} == known


def test_every_exit_code_has_a_row() -> None:
    codes = {value for name, value in vars(main).items() if name.startswith("EXIT_")}
    found = {int(name) for name in rows("The command in scripts") if name.isdigit()}
    assert found == codes | {0}


def test_the_headers_show_the_default_limit() -> None:
    most = ApiSection(listen="127.0.0.1:1").requests_per_second
    assert re.search(rf"x-ratelimit-limit: {most} ", PAGE)
