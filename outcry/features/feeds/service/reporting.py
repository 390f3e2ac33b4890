"""The service by which a voter reads the sources of pending feeds, and reports their values.

A voter withdraws its report if the source takes the value back. If the source only fails, the last
value stands; but JSON with status 200 and nothing at the pointer counts as taken back.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import aclosing
from typing import Final

import structlog
import trio

from outcry.features.feeds.lib.kinds import SIMULATED
from outcry.features.feeds.lib.reader import FeedArgumentsInvalid
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.service.schedule import ReadSchedule
from outcry.features.feeds.service.sources import FeedReading, FeedSource, interpret, sources_of
from outcry.features.feeds.types.actions import (
    REPORTED_ITEMS_MAX,
    WITHDRAWN,
    FeedReport,
    ReportedValue,
)
from outcry.features.feeds.types.records import Feed, FeedTerms
from outcry.node.node import Node
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric
from outcry.primitives.runtime.ticks import next_tick

log = structlog.get_logger(__name__)

LOOK_S: Final = 1.0  # between two looks at the pending feeds; each sends at most one report


class FeedReporter(Service):
    """A voter's readings. It stores none: after a restart, it reads again.

    Errors: `ConfigInvalid`.
    """

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self._sources = sources_of(node.config, node.genesis.exchange.chain_id)
        self._schedules = {kind: ReadSchedule(it.interval_ms) for kind, it in self._sources.items()}
        self._pending: dict[int, Feed] = {}
        self._urls: dict[int, str | None] = {}  # None if this node cannot read the feed
        self._due: list[Feed] = []  # those whose time has come, by deadline
        self._requests: dict[str, dict[str, list[Feed]]] = {}  # the same by kind and URL
        self._readings: dict[int, FeedReading] = {}
        self._values: dict[int, ReportedValue] = {}  # they outlast a failed reading
        self._once_reported: set[int] = set()  # the feeds that have had this voter's report
        self._unreported = 0

    async def run(self) -> None:
        if self._node.role != "validator":
            return
        async with trio.open_nursery() as nursery:
            for kind in self._sources.keys() - {SIMULATED}:
                nursery.start_soon(self._follow, kind, self._sources[kind])
            while True:
                await next_tick(LOOK_S)
                self._look()

    def tick(self, _now_ms: int) -> None:
        self._look()

    def _look(self) -> None:
        feeds, operator = self._node.exchange.context.get(Feeds), self._node.reports.operator
        if feeds is None:
            return
        pending = {number: feeds.table.find(number) for number in feeds.reported}
        for number in self._pending.keys() - pending.keys():
            for known in (self._urls, self._readings, self._values):
                known.pop(number, None)
        self._once_reported &= pending.keys()
        self._pending, self._unreported = pending, 0
        self._plan([] if operator is None else list(pending.values()))
        if operator is not None:
            self._report(feeds, operator)

    def _plan(self, feeds: list[Feed]) -> None:
        self._urls |= {it.number: self._url(it) for it in feeds if it.number not in self._urls}
        now_ms = self._node.clock.now_ms()
        due = sorted((it for it in feeds if it.terms.at_ms <= now_ms), key=lambda it: it.next_ms)
        if due == self._due:
            return
        self._due, self._requests = due, {kind: defaultdict(list) for kind in self._sources}
        for feed in due:
            if url := self._urls[feed.number]:
                self._requests[_terms(feed).kind][url].append(feed)
            elif url is not None:  # it is simulated
                self._keep(feed.number, interpret(_terms(feed), None))
        for kind, requests in self._requests.items():
            self._schedules[kind].plan(requests)

    def _url(self, feed: Feed) -> str | None:
        """Warn as soon as a feed is added, so that the operator has time to act."""
        terms, reason = _terms(feed), "its kind has no address in [feeds.sources]"
        try:
            if terms.kind in self._sources:
                return self._sources[terms.kind].url(terms)
        except FeedArgumentsInvalid as fault:
            reason = fault.sentence
        log.warning("feed_unreadable", feed=feed.number, kind=terms.kind, reason=reason)
        return None

    async def _follow(self, kind: str, source: FeedSource) -> None:
        schedule = self._schedules[kind]
        async with aclosing(source):
            while True:
                await source.wait_turn()
                now_ms = self._node.clock.now_ms()
                if (url := schedule.next_url(now_ms)) is None:
                    await next_tick(LOOK_S)
                    continue
                feeds = self._requests[kind][url]
                readings = await source.read(url, list(map(_terms, feeds)))
                for feed, reading in zip(feeds, readings, strict=True):
                    self._keep(feed.number, reading)
                has_failed = all(it.has_failed for it in readings) or any(map(self._is_lost, feeds))
                schedule.record(url, now_ms, has_failed=has_failed)

    def _is_lost(self, feed: Feed) -> bool:
        """Whether a value has gone, which may also be an error that came with status 200."""
        return feed.number in self._once_reported and self._values.get(feed.number) == WITHDRAWN

    def _keep(self, number: int, reading: FeedReading) -> None:
        if number not in self._pending or reading == self._readings.get(number):
            return
        self._readings[number] = reading
        if reading.state == "missing":
            self._values[number] = WITHDRAWN
        elif not reading.has_failed:
            self._values[number] = reading.value
        write = log.warning if reading.has_failed else log.info
        write("feed_read", feed=number, **reading._asdict())

    def _report(self, feeds: Feeds, operator: bytes) -> None:
        """Send the values that the state lacks, those with the nearest deadlines first."""
        news: list[tuple[int, ReportedValue]] = []
        for feed in self._due:
            reported: ReportedValue = feeds.reported[feed.number].get(operator, WITHDRAWN)
            if reported == WITHDRAWN:
                self._unreported += 1
            else:
                self._once_reported.add(feed.number)
            if (value := self._values.get(feed.number, reported)) != reported:
                news.append((feed.number, value))
        if news:
            self._node.reports.send(FeedReport(news[:REPORTED_ITEMS_MAX]))
            self._node.want_blocks()

    def metrics(self) -> Iterator[Metric]:
        if self._node.role != "validator":
            return
        yield Metric("outcry_feeds_pending", "Feeds that wait for reports.", len(self._pending))
        text = "Pending feeds for which this voter has no address that suits their arguments."
        yield Metric("outcry_feeds_unreadable", text, list(self._urls.values()).count(None))
        text = "Pending feeds whose time has come, and that have no report of this voter."
        yield Metric("outcry_feeds_unreported", text, self._unreported)
        for kind, source in self._sources.items():
            for state, count in source.readings.items():
                text, labels = "Readings of feeds from a source.", {"kind": kind, "state": state}
                yield Metric("outcry_feeds_readings_total", text, count, labels, grows=True)


def _terms(feed: Feed) -> FeedTerms:
    assert isinstance(feed.terms, FeedTerms)
    return feed.terms
