"""The tables of docs/programming/api.md are whole, and so is the reference that it leads to."""

import re

import pytest

from outcry.cli import main
from outcry.node.api import topics
from outcry.node.api.sockets.writer import CLOSE_CODES
from outcry.node.config import ApiSection
from tests.manual.pages import PAGES
from tests.test_tidy import ROOT, SHIPPED_PYTHON

PAGE = PAGES["docs/programming/api.md"]
TOO_LONG, MISTAKE = 1009, 1011  # closed by the server before the stream hears of it; never due


def rows(heading: str) -> dict[str, list[str]]:
    """The tables below a heading: by first cell, without its code marks, the other cells."""
    section = re.split(r"^#+ ", PAGE.partition(f"# {heading}\n")[2], flags=re.MULTILINE)[0]
    lines = [line.split("|")[1:-1] for line in section.splitlines() if line[:1] == "|"]
    return {first.strip(" `"): cells for first, *cells in lines}


@pytest.mark.parametrize("name", topics.TOPICS)
def test_a_channel_describes_itself_for_the_reference(name: str) -> None:
    assert topics.TOPICS[name].data
    assert topics.TOPICS[name].about


def test_every_way_to_close_a_stream_has_a_row() -> None:
    found = {int(name) for name in rows("End of a stream") if name.isdigit()}
    assert found == {*CLOSE_CODES.values(), TOO_LONG} - {MISTAKE}


def test_every_variable_has_a_row() -> None:
    paths = [ROOT / path for path in SHIPPED_PYTHON]
    known = {name for path in paths for name in re.findall(r"OUTCRY_[A-Z_]+", path.read_text())}
    assert len(known) > 5
    listed = re.findall(r"^\| `(OUTCRY_\w+)`", PAGES["docs/reference/settings.md"], re.MULTILINE)
    assert set(listed) == known


def test_every_exit_code_has_a_row() -> None:
    codes = {value for name, value in vars(main).items() if name.startswith("EXIT_")}
    found = {int(name) for name in rows("The command in scripts") if name.isdigit()}
    assert found == codes | {0}


def test_the_headers_show_the_default_limit() -> None:
    most = ApiSection(listen="127.0.0.1:1").requests_per_second
    assert re.search(rf"x-ratelimit-limit: {most} ", PAGE)
