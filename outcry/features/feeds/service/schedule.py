"""Decides which request a source gets next, without I/O.

A feed is read at its time, then a few times for corrections, and a last time shortly before its
deadline. The last reads are planned backwards from the deadlines. So they fit the source's limit,
and voters with the same limit make each of them at the same moment.

A last read is repeated if it fails or loses a value. Other missing values are not read again,
because postponed matches would use up the source's limit. If that limit has no room for all last
reads, feeds that were never read give way, and are extended.
"""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from outcry.features.feeds.types.records import TIME_MS_MAX, Feed, FeedTerms

READS_PER_DEADLINE: Final = 8  # at even pauses, if the source's limit has room
PAUSE_MS_MAX: Final = 6 * 3_600_000  # with a distant deadline, there are more reads
MARGIN_MS_MAX: Final = 300_000  # from the last read to the deadline, for retries and the report
ANSWER_MS: Final = 1_000  # that the plan allows for an answer

_MARGIN_PAUSES: Final = 2  # the margin if a deadline is too short for the full one
_RETRIES_PER_MARGIN: Final = 5


class _Plan(NamedTuple):
    """A request's times for the nearest deadline of its feeds. The newest of them is `at_ms`."""

    last_read_ms: int
    at_ms: int
    pause_ms: int
    retry_ms: int

    def rank(self, due_ms: int, now_ms: int, *, was_read: bool) -> tuple[int, ...]:
        """Sorts last reads first, then their repetitions. A first read may also be the last.

        First reads may delay another last read only within its margin: an unread feed is extended,
        but one whose correction is missed gets a wrong result.
        """
        is_repetition = due_ms > max(self.last_read_ms, self.at_ms)
        latest_ms = self.last_read_ms + (_RETRIES_PER_MARGIN - 1) * self.retry_ms
        can_wait = not was_read or now_ms < latest_ms
        return now_ms < self.last_read_ms, is_repetition, can_wait, due_ms, self.last_read_ms


class _Read(NamedTuple):
    time_ms: int
    has_failed: bool


class ReadSchedule:
    """The times of the requests to one source, which takes one in `interval_ms`."""

    def __init__(self, interval_ms: int) -> None:
        self._slot_ms = interval_ms + ANSWER_MS
        self._plans: dict[str, _Plan] = {}
        self._reads: dict[str, _Read] = {}

    def plan(self, feeds: Mapping[str, Sequence[Feed]]) -> None:
        """Plan for these pending feeds by URL, whose times have come."""
        self._reads = {url: read for url, read in self._reads.items() if url in feeds}
        self._plans, free_ms = {}, TIME_MS_MAX
        for plan, url in sorted(((_plan(them), url) for url, them in feeds.items()), reverse=True):
            free_ms = min(plan.last_read_ms, free_ms - self._slot_ms)
            self._plans[url] = plan._replace(last_read_ms=free_ms)

    def next_url(self, now_ms: int) -> str | None:
        """Of the most urgent requests, the one that has been due for longest, if any."""
        due = [
            (plan.rank(due_ms, now_ms, was_read=url in self._reads), url)
            for url, plan in self._plans.items()
            if (due_ms := self._due_ms(url, plan)) <= now_ms
        ]
        return min(due)[-1] if due else None

    def record(self, url: str, sent_ms: int, *, has_failed: bool) -> None:
        """Note a request. Only a failed one is repeated after the time for the last read."""
        self._reads[url] = _Read(sent_ms, has_failed)

    def _due_ms(self, url: str, plan: _Plan) -> int:
        read = self._reads.get(url)
        if read is None or read.time_ms < plan.at_ms:
            return plan.at_ms
        if read.time_ms < plan.last_read_ms:
            return min(read.time_ms + plan.pause_ms, plan.last_read_ms)
        return read.time_ms + plan.retry_ms if read.has_failed else TIME_MS_MAX


def _plan(feeds: Sequence[Feed]) -> _Plan:
    first = min(feeds, key=lambda feed: feed.next_ms)
    assert isinstance(first.terms, FeedTerms)
    span_ms = first.terms.extension_ms if first.extensions else first.next_ms - first.terms.at_ms
    pause_ms = min(span_ms // READS_PER_DEADLINE, PAUSE_MS_MAX)
    margin_ms = min(_MARGIN_PAUSES * pause_ms, MARGIN_MS_MAX)
    at_ms = max(feed.terms.at_ms for feed in feeds)
    return _Plan(first.next_ms - margin_ms, at_ms, pause_ms, margin_ms // _RETRIES_PER_MARGIN)
