"""The file of feeds gives all operators the same terms, or says what is wrong with it."""

import re
import time
from pathlib import Path

import pytest

from outcry.features.feeds.cli.feed_file import FeedFileInvalid, read_feeds
from outcry.features.feeds.lib.kinds import check_arguments
from outcry.features.feeds.rules.timing import REAL_TIMING, check_terms
from tests.refusals.wrong import flaw

PAGE = (Path(__file__).parents[3] / "docs/feeds/feeds.md").read_text()
SAMPLE = re.search(r"```toml\n(.*?)```", PAGE, re.S)[1]
AT, AT_MS, HOUR_MS = '"2027-03-05 12:00"', 1_804_248_000_000, 3_600_000


@pytest.fixture
def read(tmp_path):
    def read(text, encoding="utf-8"):
        (tmp_path / "feeds.toml").write_bytes(text.encode(encoding))
        return read_feeds(tmp_path / "feeds.toml")

    return read


@pytest.fixture
def in_tokyo():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "JST-9")
        time.tzset()
        yield
    time.tzset()


def test_the_manuals_file_suits_a_real_network_with_its_defaults(read):
    [terms] = read(SAMPLE)
    check_terms(terms, REAL_TIMING, AT_MS - 24 * HOUR_MS)
    check_arguments(terms)
    assert (terms.deadline_ms, terms.extension_ms) == (AT_MS + 6 * HOUR_MS, 2 * HOUR_MS)


@pytest.mark.parametrize(
    "at", [AT, "2027-03-05T12:00:00", "2027-03-05 13:00:00+01:00", "1804248000", f'"{AT_MS}"']
)
@pytest.mark.usefixtures("in_tokyo")
def test_a_time_does_not_depend_on_the_machines_zone(read, at):
    assert read(SAMPLE.replace(AT, at))[0].at_ms == AT_MS


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_an_editor_changes_no_terms(read, encoding):
    head, *lines = SAMPLE.replace("Berlin", "Ko\u0308ln").splitlines()
    saved = "\r\n".join([head, *reversed(lines), 'deadline = "2027-03-05T18:00Z"'])
    assert read(saved, encoding) == read(SAMPLE.replace("Berlin", "Köln"))


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        (AT, '"05.03.2027 12:00"', "line 9: at: .* is not a valid time"),
        (AT, "2027-03-05 12:00", "line 9.* a time in quotes"),
        ('"00433"', "52,5", "line 4.* no comma"),
        ('"00433"', '"Köln"', "arguments has to be .* ASCII"),
        ('"00433"', "true", "arguments has to be a text"),
        ('"weather"', '"Weather"', "line 3: kind has to be a name in small letters"),
        ("decimals = 1", "decimals = 10", "line 7: decimals has to be .* 0 to 9"),
        ("cap = 1000", "", "cap is missing"),
        ("cap = 1000", 'cap = 1\nextension = "soon"', "line 11: extension: .* not a duration"),
        ("closes", "close", "write closes"),
        ("[[feeds]]", "[feeds]", r"\[\[feeds]]"),
    ],
)
def test_a_mistake_is_named(read, old, new, cause):
    with pytest.raises(FeedFileInvalid, match=cause) as caught:
        read(SAMPLE.replace(old, new))
    assert not flaw(caught.value.sentence)


def test_a_match_is_counted_only_after_users_can_no_longer_edit_its_result(read):
    [terms] = read(SAMPLE.replace('"weather"', '"sports"'))
    assert terms.deadline_ms > AT_MS + 6 * 24 * HOUR_MS


def test_a_feed_that_was_copied_and_not_changed_is_refused(read):
    with pytest.raises(FeedFileInvalid, match="1 and 2 are equal"):
        read(SAMPLE * 2)
