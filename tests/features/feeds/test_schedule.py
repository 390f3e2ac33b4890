"""When a voter reads feeds."""

import pytest
from msgspec.structs import replace

from outcry.features.feeds.service.schedule import MARGIN_MS_MAX, ReadSchedule
from outcry.features.feeds.types.records import Feed
from tests.features.feeds.source_server import AT, HOUR, RIVER
from tests.sizes import sized

DEADLINE = RIVER.deadline_ms
LAST = DEADLINE - MARGIN_MS_MAX
FEED = Feed(1, RIVER, DEADLINE)


def planned(requests=1, interval_ms=1_000):
    schedule = ReadSchedule(interval_ms)
    schedule.plan({str(url): [FEED] for url in range(requests)})
    return schedule


def reads(schedule, first_ms=AT, end_ms=DEADLINE, step_ms=60_000, *, has_failed=False):
    """The URLs that are read, by time."""
    found = {}
    for now_ms in range(first_ms, end_ms, step_ms):
        if url := schedule.next_url(now_ms):
            schedule.record(url, now_ms, has_failed=has_failed)
            found[now_ms] = url
    return found


def test_a_feed_is_read_at_even_pauses_and_shortly_before_its_deadline():
    assert list(reads(planned())) == [*range(AT, DEADLINE, 45 * 60_000), LAST]


def test_a_restarted_voter_makes_its_last_read_with_the_others():
    assert list(reads(planned(), LAST - 120_000)) == [LAST - 120_000, LAST]


def test_a_failed_last_read_is_repeated():
    assert len(reads(planned(), LAST, has_failed=True)) == 5


def test_repeated_reads_do_not_displace_the_last_reads_of_other_requests():
    first_ms = LAST - 114 * 31_000
    found = reads(planned(114, 30_000), first_ms - 600_000, step_ms=30_900, has_failed=True)
    assert len({url for time_ms, url in found.items() if time_ms >= first_ms}) == 114


def last_hour(new_requests, span_ms):
    """The reads around a deadline, of 114 old requests that have 10 minutes more, and of new ones.

    The old requests push the last reads of the new ones before their time.
    """
    end_ms = DEADLINE + 600_000
    old = Feed(1, replace(RIVER, at_ms=end_ms - span_ms, deadline_ms=end_ms), end_ms)
    new = Feed(2, replace(RIVER, at_ms=DEADLINE - HOUR), DEADLINE)
    feeds = {f"old {url}": [old] for url in range(114)}
    schedule = ReadSchedule(30_000)
    schedule.plan(feeds)
    reads(schedule, DEADLINE - 2 * HOUR, DEADLINE - HOUR, 30_900)
    schedule.plan(feeds | {f"new {url}": [new] for url in range(new_requests)})
    return reads(schedule, DEADLINE - HOUR, end_ms, 30_900)


def test_a_first_read_that_is_also_the_last_goes_before_those_of_later_deadlines():
    found = last_hour(20, 6 * HOUR)
    in_time = {url for time_ms, url in found.items() if time_ms < DEADLINE}
    assert sum(url.startswith("new") for url in in_time) == 20


@pytest.mark.parametrize("span_hours", [3, 9, 168])
@pytest.mark.parametrize("new_requests", [25, 114])
def test_first_reads_beyond_the_limit_displace_no_last_read(new_requests, span_hours):
    """An unread feed is only extended, but one that misses a correction has a wrong result."""
    found = last_hour(new_requests, span_hours * HOUR)
    assert sum(url.startswith("old") for url in set(found.values())) == 114


def test_an_extension_has_a_last_read_of_its_own():
    reads(schedule := planned())
    schedule.plan({"0": [replace(FEED, extensions=1, next_ms=DEADLINE + HOUR)]})
    assert max(reads(schedule, DEADLINE, DEADLINE + HOUR)) == LAST + HOUR


def test_a_later_feed_of_the_same_request_is_read_at_its_time():
    reads(schedule := planned(), AT, AT + 1)
    schedule.plan({"0": [FEED, Feed(2, replace(RIVER, at_ms=AT + 5), DEADLINE)]})
    assert schedule.next_url(AT + 5) == "0"


@pytest.mark.parametrize(
    ("requests", "interval_ms"), sized([(114, 30_000)], [(114, 30_000), (1_024, 1_000)])
)
def test_the_most_feeds_all_get_their_last_read_within_the_limit(requests, interval_ms):
    """1,024 matches are 114 matchdays. Each answer takes 0.9 s."""
    first_ms = LAST - requests * (interval_ms + 1_000)
    found = reads(planned(requests, interval_ms), first_ms - 600_000, step_ms=interval_ms + 900)
    assert len({url for time_ms, url in found.items() if time_ms >= first_ms}) == requests
