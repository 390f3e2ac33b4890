"""How feeds are added, and get their results."""

import pytest
from msgspec.structs import replace

from outcry.exchange.protocol import decode_report
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.feeds.rules.counting import count_reports
from outcry.features.feeds.rules.timing import EXTENSIONS_ITEMS_MAX, REAL_TIMING, check_terms
from outcry.features.feeds.types.actions import (
    REPORTED_ITEMS_MAX,
    WITHDRAWN,
    AddFeeds,
    FeedReport,
    VoidFeeds,
)
from outcry.features.feeds.types.errors import UnknownFeed
from outcry.features.feeds.types.records import VALUE_UNITS_MAX
from outcry.primitives import codec, merkle
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.world import NETWORK, restored
from tests.features.feeds.world import MATCH, RAIN, SILENT, FeedWorld

REAL = replace(RAIN, deadline_ms=RAIN.at_ms + HOUR_MS, extension_ms=HOUR_MS)


@pytest.fixture
def world():
    world = FeedWorld()
    world.add_feed()
    return world


def result(feed):
    return feed.state, feed.value, feed.reason


@pytest.mark.parametrize(
    ("terms", "values", "expected", "dutiful"),
    [
        (RAIN, [-200, -201, 10**15, SILENT], -200, "ab"),
        (RAIN, [5, 9, 9, 9], 9, "bcd"),
        (RAIN, [5, 9, 9, SILENT], 9, ""),
        (RAIN, [5, 9, SILENT, 9], 5, ""),
        (RAIN, [SILENT, 999, SILENT, SILENT], "no quorum", ""),
        (RAIN, [5, SILENT, 5, SILENT], "no quorum", "ac"),
        (RAIN, [5, None, None, 5], "no quorum", ""),
        (RAIN, [None, None, 3, None], None, "abd"),
        (MATCH, [2, 2, 1, 2], 2, "abd"),
        (MATCH, [2, 1, 2, 0], "no quorum", "ac"),
        (MATCH, [SILENT] * 4, "no quorum", ""),
    ],
)
def test_reports_count_by_power(terms, values, expected, dutiful):
    powers = {b"a": 5, b"b": 3, b"c": 3, b"d": 1}
    reports = {voter: one for voter, one in zip(powers, values, strict=True) if one != SILENT}
    count = count_reports(terms, reports, powers)
    assert (count.value if count.has_quorum else "no quorum") == expected
    assert b"".join(count.dutiful).decode() == dutiful


@pytest.mark.parametrize(
    "changes",
    [
        {"title": "Rain\x1b[2J"},
        {"unit": "\u202emm"},
        {"arguments": (("b", ""), ("a", ""))},
        {"arguments": (("a", "1"), ("a", "2"))},
        {"arguments": (("a", "https://example.org"),)},
        {"choices": ("yes",), "decimals": 0},
        {"choices": ("yes", "yes"), "decimals": 0},
        {"choices": ("yes", "no")},
        {"closes_ms": 0},
        {"closes_ms": RAIN.at_ms},
        {"deadline_ms": REAL.deadline_ms - 1},
        {"deadline_ms": 367 * 24 * HOUR_MS},
        {"extension_ms": HOUR_MS - 1},
        {"extension_ms": 25 * HOUR_MS},
    ],
)
def test_unsound_terms_are_refused(changes):
    check_terms(replace(REAL, title="Köln\u2019s noon \u2013 in °C"), REAL_TIMING, 0)
    with pytest.raises(MotionRefused):
        check_terms(replace(REAL, **changes), REAL_TIMING, 0)


@pytest.mark.parametrize("value", [-VALUE_UNITS_MAX, WITHDRAWN])
def test_the_largest_report_fits_a_link(value):
    report = FeedReport([(2**62, value)] * REPORTED_ITEMS_MAX)
    assert decode_report(codec.encode(report)) == report


def test_a_feed_needs_four_fifths_of_the_power_and_exists_once(world):
    assert world.vote(AddFeeds([MATCH]), range(3)) == []
    assert world.feeds.added == 1
    assert world.vote(AddFeeds([RAIN]), [3]) == world.vote(AddFeeds([MATCH] * 2), [3]) == ["E196"]
    world.exchange = restored(world.exchange)
    assert world.vote(AddFeeds([MATCH]), [3]) == []
    assert world.feed(2).terms == MATCH


def test_a_report_can_be_withdrawn_until_the_deadline(world):
    world.report(10, 10, 10, 10)
    world.report(WITHDRAWN, WITHDRAWN)
    world.next_stage()
    assert (world.feed().state, world.feed().extensions) == ("pending", 1)


def test_a_correction_counts_until_the_deadline_and_not_later(world):
    world.report(10, 10, 10, 10)
    world.report(12, 12, 12)
    assert result(world.feed()) == ("pending", None, "")
    world.next_stage()
    world.report(15, 15, 15, 15)
    world.next_stage()
    assert result(world.feed()) == ("final", 12, "")


def test_early_and_impossible_reports_are_ignored(world):
    world.add_feed(MATCH)
    world.report(1, 1, 1, 1, time_ms=RAIN.at_ms - 1)
    world.report(3, -1, SILENT, SILENT, 0, feed=2)
    assert world.feeds.reported == {1: {}, 2: {}}


def test_silence_extends_the_deadline_up_to_a_bound_and_misses_the_duty_each_time(world):
    world.begin(powers=[3, 3, 2, 2])
    world.report(7, 7)
    for _ in range(EXTENSIONS_ITEMS_MAX):
        world.next_stage()
    assert world.feed().state == "pending"
    world.next_stage()
    assert result(world.feed()) == ("void", None, "no quorum")
    hits = [world.feeds.hits[operator.address] for operator in world.operators]
    assert (world.feeds.chances, hits) == (25, [25, 25, 0, 0])


def test_an_outage_of_the_network_uses_up_one_extension(world):
    world.run(time_ms=10**9)
    world.decide(4)
    assert (world.feed().value, world.feed().extensions) == (4, 1)


def test_the_report_of_a_validator_that_has_left_does_not_count(world):
    world.report(7, 7, 7)
    world.begin(holders=[b"", *(operator.address for operator in world.operators[1:])])
    world.next_stage()
    assert world.feed().state == "pending"


def test_operators_can_void_a_result_until_it_is_final(world):
    world.add_feed(MATCH, deadline_ms=90_000)
    world.decide(1)
    world.decide(1, feed=2)
    world.next_stage()
    assert world.vote(VoidFeeds([1]), [0]) == ["E196"]
    assert world.vote(VoidFeeds([1, 2, 2])) == []
    assert [*map(result, world.feeds.table)] == [("final", 1, ""), ("void", None, "resolution")]


def test_an_ended_feed_has_a_proof_for_a_week_and_then_frees_its_slot(world):
    world.decide(None)
    tree, feed = world.feeds.table.tree, world.feed()
    assert result(feed) == ("void", None, "cancelled")
    assert tree.root in world.exchange.root_parts[2]
    assert merkle.verify(tree.root, 0, feed.leaf(NETWORK), tree.proof(0))
    world.next_stage()
    with pytest.raises(UnknownFeed):
        world.feed()
    world.exchange = restored(world.exchange)
    world.add_feed(closes_ms=10**9, at_ms=2 * 10**9, deadline_ms=3 * 10**9)
    assert world.feeds.table.places == {2: 0}
