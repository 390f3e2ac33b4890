"""The results of feeds, counted again from the reports and the indexes of each block."""

from collections import Counter, defaultdict
from fractions import Fraction
from itertools import pairwise
from math import ceil

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.types.resolutions import Voted
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.actions import WITHDRAWN, AddFeeds, FeedReport, VoidFeeds
from outcry.features.feeds.types.events import FeedChanged
from outcry.features.feeds.types.records import AverageTerms, FeedTerms
from outcry.features.perpetuals.rules.oracle import GOOD, Oracle
from tests.all_features.findings import require

DELAY_MS, WINDOW_MS, EXTENSIONS = 30_000, 10_000, 24  # on a development chain
NO_QUORUM = "no quorum"


class FeedLedger:
    """The `terms` of all feeds, and the `newest` event of each. `seen` counts their changes."""

    def __init__(self, exchange: Exchange, seen: Counter[str]) -> None:
        self._exchange, self._seen = exchange, seen
        self.terms: dict[int, FeedTerms | AverageTerms] = {}
        self.newest: dict[int, FeedChanged] = {}
        self._reports = defaultdict[int, dict[bytes, int | None]](dict)
        self._samples: dict[int, list[int]] = {}
        self._resolved: set[str] = set()  # the kinds of motion, in this block
        self._is_paused, self._resumed_ms = False, 0

    def begin_block(self, block: BlockInput, events) -> None:
        """Note the reports that count: a voter's newest possible one, from the feed's time on."""
        exchange, holders = self._exchange, self._exchange.inbox.holders
        votes = [one for one in events if type(one) is Voted]
        self._resolved = {vote.kind for vote in votes if vote.is_resolved}
        for earlier, vote in pairwise(one for one in votes if one.kind == VoidFeeds.kind):
            if vote.is_resolved and vote.motion != earlier.motion:
                self._seen["feed voided by different lists"] += 1
        if self._is_paused:
            self._resumed_ms = block.time_ms
        self._is_paused = exchange.context.get(Feeds) in exchange.pauses.features
        for feed, reports in self._reports.items() if block.epoch else ():
            self._reports[feed] = {one: reports[one] for one in reports if one in holders}
        for place, report in () if self._is_paused else block.reports:
            if isinstance(report, FeedReport) and any(holders[place : place + 1]):
                for feed, value in report.values:
                    if value == WITHDRAWN:
                        self._reports[feed].pop(holders[place], None)
                    elif self._counts(self.terms.get(feed), value):
                        self._reports[feed][holders[place]] = value

    def _counts(self, terms: FeedTerms | AverageTerms | None, value: int | None) -> bool:
        if not isinstance(terms, FeedTerms) or self._exchange.time_ms < terms.at_ms:
            return False
        return not terms.choices or value in (None, *range(len(terms.choices)))

    def end_block(self) -> None:
        """Sample the indexes whose windows have begun, in the first block of each second."""
        context = self._exchange.context
        if self._is_paused or context.before_ms // 1_000 == context.time_ms // 1_000:
            return
        for feed, samples in self._samples.items():
            if (terms := self.terms[feed]).closes_ms <= context.time_ms:
                reading = context.the(Oracle).read(terms.index)
                samples += [reading.index] * (reading.state == GOOD)

    def book(self, event: FeedChanged) -> None:
        """Check a change of a feed. Errors: `Violation`."""
        before, self.newest[event.feed] = self.newest.get(event.feed), event
        if before is None:
            self._add(event)
            return
        require(before.state in ("pending", "decided"), "the feed has ended before")
        require((event.value is None) == (event.state in ("pending", "void")), "it has no value")
        if event.reason == "resolution":
            require(VoidFeeds.kind in self._resolved, "no resolution has voided it")
        else:
            require(self._exchange.time_ms >= before.next_ms, "its time has not come")
            (self._count if before.state == "pending" else self._finalize)(before, event)
        if event.state != "pending":
            self._samples.pop(event.feed, None)
        self._seen[f"feed {before.state} to {event.reason or event.state}"] += 1

    def _add(self, event: FeedChanged) -> None:
        terms = self._exchange.context.the(Feeds).table.find(event.feed).terms
        require(self._exchange.time_ms < terms.closes_ms < terms.at_ms, "it closes too late")
        self.terms[event.feed] = terms
        if isinstance(terms, FeedTerms):
            require(AddFeeds.kind in self._resolved, "no resolution has added it")
        else:
            self._samples[event.feed] = []

    def _finalize(self, before: FeedChanged, event: FeedChanged) -> None:
        is_over = self._exchange.time_ms >= self._resumed_ms + DELAY_MS
        require(event.state == ("final" if is_over else "decided"), "a pause has cut its delay")
        require(event.value == before.value, "its result has changed")

    def _count(self, before: FeedChanged, event: FeedChanged) -> None:
        terms, now_ms = self.terms[before.feed], self._exchange.time_ms
        if isinstance(terms, FeedTerms):
            kind = "choice" if terms.choices else "number"
            is_heard = now_ms >= self._resumed_ms + 1_000
            due = self._reported(before.feed) if is_heard else NO_QUORUM
            last_ms = terms.deadline_ms + EXTENSIONS * terms.extension_ms
        else:
            kind, samples = "average", self._samples[before.feed]
            has_enough = 2_000 * len(samples) >= WINDOW_MS
            due = ceil(Fraction(sum(samples), len(samples))) if has_enough else NO_QUORUM
            last_ms = terms.at_ms + EXTENSIONS * WINDOW_MS
        found = {"pending": NO_QUORUM, "decided": event.value, "void": event.reason}[event.state]
        require(found == due, f"the result is {found}, and should be {due}")
        require(event.reason != NO_QUORUM or now_ms >= last_ms, "it has had too few extensions")
        if event.state == "decided":
            require(event.next_ms == now_ms + DELAY_MS, "operators have no time to void it")
            self._seen[f"{kind} decided"] += 1

    def _reported(self, feed: int) -> int | str:
        inbox, support = self._exchange.inbox, Counter[int | None]()
        for voter, value in self._reports[feed].items():
            support[value] += inbox.powers[inbox.holders.index(voter)]
        quorum = Fraction(2, 3) * sum(inbox.powers)
        if support.pop(None, 0) > quorum:
            return "cancelled"
        if self.terms[feed].choices:
            return next((value for value, power in support.items() if power > quorum), NO_QUORUM)
        if support.total() <= quorum:
            return NO_QUORUM
        below = {value: sum(support[one] for one in support if one <= value) for value in support}
        return min(value for value, power in below.items() if 2 * power >= support.total())
