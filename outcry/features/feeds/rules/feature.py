"""Feeds in the state of the exchange.

    pending  until a deadline at which a quorum has reported
    decided  it has a value, which operators can still void
    final    the delay is over
    void     the event was cancelled, the last deadline had no quorum, or operators have resolved so

Reports are counted at the deadline, and not as soon as there are enough. So a source has until then
to correct its value, and quick liars weigh no more than slow voters.

An extension runs from the block that grants it, so an outage of the network uses up only one. After
a pause the delay begins anew, and voters get time for their reports. The duty `oracle` counts the
worse of a voter's records in prices and in feeds: an epoch has thousands of prices, so a sum would
make silence free.
"""

from collections import Counter
from collections.abc import Callable
from functools import partial
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.genesis import PPM
from outcry.exchange.types.reports import NONE_OWED, OwedReports, ValidatorReport
from outcry.exchange.types.resolutions import MotionRefused, Voted
from outcry.exchange.types.scopes import NOBODY
from outcry.features.feeds.rules.averages import Average, Averages
from outcry.features.feeds.rules.counting import count_reports
from outcry.features.feeds.rules.table import FeedTable
from outcry.features.feeds.rules.timing import (
    AHEAD_MS_MAX,
    EXTENSIONS_ITEMS_MAX,
    KEPT_MS,
    check_terms,
    timing_of,
)
from outcry.features.feeds.types.actions import WITHDRAWN, AddFeeds, FeedReport, VoidFeeds
from outcry.features.feeds.types.errors import AverageRefused
from outcry.features.feeds.types.events import FeedChanged
from outcry.features.feeds.types.records import FEEDS_ROOT, AverageTerms, Feed, FeedTerms
from outcry.features.perpetuals.rules.feature import UPDATE_MS
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

REPORTED_FEEDS_ITEMS_MAX: Final = 1_024  # that are pending; one more is refused with E196
FEED_WORK: Final = 10  # for checking a feed's terms, or hashing it into the tree


class FeedsRecord(Record):
    """The stored state of `Feeds`."""

    added: Unsigned
    slots: list[Feed | None]
    reports: list[tuple[Unsigned, list[tuple[Bytes20, int | None]]]]
    averages: list[Average]
    chances: Unsigned
    hits: list[tuple[Bytes20, Unsigned]]
    votes: list[tuple[Bytes20, AddFeeds | VoidFeeds]]
    resumed_ms: Unsigned


class Feeds(StakedFeature):
    """All feeds, of which `added` have existed so far.

    reported  for each pending feed that voters report, the newest value of each operator
    chances   the deadlines in this epoch; `hits` counts those at which an operator met its duty
    users     the feeds that another feature needs, each with a function that hears of its changes
    """

    actions = (AddFeeds, VoidFeeds)
    coupled = (VoidFeeds,)
    reports = (FeedReport,)
    needs = ("resolutions", "epochs")
    sees_every_epoch = True
    form = Form("feeds", 1, FeedsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._inbox, self._resolutions = context.the(Inbox), context.the(Resolutions)
        self.timing = timing_of(context.genesis)
        self.table, self.averages = FeedTable(context.network, []), Averages(context)
        self.added = self.chances = 0
        self.hits = Counter[bytes]()
        self.reported: dict[int, dict[bytes, int | None]] = {}
        self.users: dict[int, Callable[[Feed], None]] = {}
        self._resumed_ms = 0  # the end of the last pause

    # ---- blocks -------------------------------------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Forget the last epoch's duty, and the reports of validators that no longer vote."""
        self.chances, self.hits, voters = 0, Counter(), set(epoch.holders)
        for values in self.reported.values():
            for operator in values.keys() - voters:
                del values[operator]

    def on_pauses_changed(self) -> None:
        is_paused = self in self.context.the(Pauses).features
        self._resumed_ms = NEVER if is_paused else min(self._resumed_ms, self.context.time_ms)

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Replace or withdraw a voter's values. Early, late and impossible ones are ignored."""
        holders = self._inbox.holders
        if not isinstance(report, FeedReport) or validator >= len(holders):
            return
        for number, value in report.values if holders[validator] else ():
            if number not in self.reported:
                continue
            terms, values = self.table.find(number).terms, self.reported[number]
            if value == WITHDRAWN:
                values.pop(holders[validator], None)
            elif self.context.time_ms >= terms.at_ms and (value is None or terms.allows(value)):
                values[holders[validator]] = value

    def owed_reports(self) -> OwedReports:
        """None during a pause, which can keep the count from starting anew with each epoch."""
        return NONE_OWED if self._resumed_ms == NEVER else OwedReports(self.chances, self.hits)

    def due_ms(self) -> int:
        return min(self.table.deadlines.next_ms, self.averages.beginnings.next_ms)

    def begin_block(self) -> None:
        """Advance the feeds whose time has come, and sample indexes. Effects: `FeedChanged`."""
        if self.context.time_ms < self.due_ms():
            return
        for number in self.table.deadlines.passed(self.context.time_ms):
            self._advance(self.table.find(number))
        self.averages.sample()

    def _advance(self, feed: Feed) -> None:
        kept_until_ms = self.context.time_ms + KEPT_MS
        if feed.has_ended and feed.number in self.users:
            self.table.put(replace(feed, next_ms=kept_until_ms))
        elif feed.has_ended:
            self.table.remove(feed)
        elif self.context.time_ms < (earliest_ms := self._earliest_ms(feed)):
            self._change(replace(feed, next_ms=earliest_ms))
        elif feed.state == "decided":
            self._change(replace(feed, state="final", next_ms=kept_until_ms))
        elif isinstance(feed.terms, FeedTerms):
            self._count_reports(feed, feed.terms)
        else:
            self._count_samples(feed)

    def _earliest_ms(self, feed: Feed) -> int:
        """Nobody can void or report during a pause, so the time for that begins anew after it."""
        if feed.state == "decided":
            return self._resumed_ms + self.timing.delay_ms
        return self._resumed_ms + self.timing.reporting_ms if feed.number in self.reported else 0

    def _count_reports(self, feed: Feed, terms: FeedTerms) -> None:
        """An extension runs from now, so that an outage of the network uses up only one."""
        powers = self._inbox.powers_by_operator()
        count = count_reports(terms, self.reported[feed.number], powers)
        self.context.engine.meter.add(len(powers) // 2)
        self.chances += 1
        self.hits.update(count.dutiful)
        if not count.has_quorum:
            self._extend(feed, feed.extensions + 1, self.context.time_ms + terms.extension_ms)
        elif count.value is None:
            self._void(feed, "cancelled")
        else:
            self._decide(feed, count.value)

    def _count_samples(self, feed: Feed) -> None:
        """An average needs half a window of samples. No later price can stand for its time, so its
        extensions also pass during an outage."""
        average, window_ms = self.averages.by_feed[feed.number], self.timing.window_ms
        if 2 * average.samples * UPDATE_MS >= window_ms:
            self._decide(feed, average.ticks)
        else:
            windows = (self.context.time_ms - feed.terms.at_ms) // window_ms + 1
            self._extend(feed, windows, feed.terms.at_ms + windows * window_ms)

    def _extend(self, feed: Feed, extensions: int, deadline_ms: int) -> None:
        if extensions > EXTENSIONS_ITEMS_MAX:
            self._void(feed, "no quorum")
        else:
            self._change(replace(feed, extensions=extensions, next_ms=deadline_ms))

    def _decide(self, feed: Feed, value: int) -> None:
        final_ms = self.context.time_ms + self.timing.delay_ms
        self._change(replace(feed, state="decided", value=value, next_ms=final_ms))

    def _void(self, feed: Feed, reason: str) -> None:
        kept_until_ms = self.context.time_ms + KEPT_MS
        self._change(replace(feed, state="void", value=None, next_ms=kept_until_ms, reason=reason))

    def _change(self, feed: Feed) -> None:
        self.table.put(feed)
        if feed.state != "pending":
            self.reported.pop(feed.number, None)
            self.averages.discard(feed.number)
        fields = feed.number, feed.state, feed.value, feed.next_ms, feed.reason
        self.context.engine.meter.add(FEED_WORK)
        self.context.engine.emit(FeedChanged(NO_SOURCE, NOBODY, *fields))
        if feed.number in self.users:
            self.users[feed.number](feed)

    # ---- new feeds ----------------------------------------------------------------------------

    def average(self, index: int, at_ms: int) -> Feed:
        """The feed that averages an index until `at_ms`. A new one exists only after `add`.

        Errors: `UnknownMarket`, `AverageRefused`.
        """
        context, window_ms = self.context, self.timing.window_ms
        symbol = context.engine.open_for(index).symbol
        if not context.markets[index].is_perpetual:
            raise AverageRefused(f"{symbol} has no index; choose a perpetual market")
        if at_ms % window_ms or not window_ms < at_ms - context.time_ms <= AHEAD_MS_MAX:
            raise AverageRefused(
                f"an index is averaged in windows of {window_ms // 1_000} s; choose the end of "
                "one that has not begun, within a year"
            )
        terms = AverageTerms(index, at_ms - window_ms, at_ms)
        if terms in self.table.numbers:
            return self.table.find(self.table.numbers[terms])
        return Feed(self.added + 1, terms, at_ms)

    def add(self, feed: Feed) -> None:
        """Add a feed with the next number, unless it exists. Effects: `FeedChanged`."""
        if feed.number <= self.added:
            return
        self.added = feed.number
        if isinstance(feed.terms, FeedTerms):
            self.reported[feed.number] = {}
        else:
            self.averages.add(Average(feed.number, feed.terms.index, feed.terms.closes_ms))
        self._change(feed)

    # ---- motions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Count a vote to add feeds, or to void them.

        From: the operator of a voter, with scope STAKE.
        Effects: `Voted`, and `FeedChanged` for each feed that four fifths of the power name.
        Errors: `NoVote`, `MotionRefused`, `UnknownFeed`; then nothing changed.
        """
        match motion := request.action:
            case AddFeeds():
                self._resolutions.vote(request, motion, self._check_new, self._add_all)
            case VoidFeeds():
                self._vote_to_void(request, motion)

    def _check_new(self, motion: AddFeeds) -> None:
        self.context.engine.meter.add(FEED_WORK * len(motion.feeds))
        for terms in motion.feeds:
            check_terms(terms, self.timing, self.context.time_ms)
        if len({one for one in motion.feeds if one not in self.table.numbers}) < len(motion.feeds):
            raise MotionRefused("a feed exists already, or is named twice; see outcry feed list")
        if len(self.reported) + len(motion.feeds) > REPORTED_FEEDS_ITEMS_MAX:
            raise MotionRefused(
                f"at most {REPORTED_FEEDS_ITEMS_MAX} feeds can be pending; wait until some end"
            )

    def _add_all(self, motion: AddFeeds) -> None:
        for terms in motion.feeds:
            self.add(Feed(self.added + 1, terms, terms.deadline_ms))

    def _check_voiding(self, operator: bytes, motion: VoidFeeds) -> None:
        """A vote replaces the operator's last one, which may be halting trade on another feed."""
        feeds = [self.table.find(number) for number in motion.feeds]
        if all(feed.has_ended for feed in feeds):
            raise MotionRefused("these feeds are final or void already; see outcry feed list")
        last = dict(self._resolutions.votes_for(VoidFeeds)).get(operator, motion)
        for number in sorted(set(last.feeds) - set(motion.feeds)):
            if self._can_void(number):
                raise MotionRefused(
                    f"you have voted to void feed {number}; name it again, or first take all your "
                    "votes back with outcry vote abstain"
                )

    def _can_void(self, number: int) -> bool:
        return number in self.table.places and not self.table.find(number).has_ended

    def _vote_to_void(self, request: ActionContext, motion: VoidFeeds) -> None:
        """Each feed has its own count. `Voted` reports the highest among the motion's feeds."""
        operator = request.account.address
        self._resolutions.cast(operator, motion, partial(self._check_voiding, operator))
        support = self._support_to_void(motion.feeds)
        resolved = [number for number, ppm in support.items() if ppm >= motion.majority_ppm]
        for number in resolved:
            self._void(self.table.find(number), "resolution")
        self._resolutions.keep_votes(VoidFeeds, lambda vote: any(map(self._can_void, vote.feeds)))
        fields = motion.kind, motion.name(), max(support.values()), bool(resolved)
        self.context.engine.emit(Voted(request.source, operator, *fields))

    def _support_to_void(self, numbers: list[int]) -> dict[int, int]:
        """For each of these feeds that can be voided, the ppm of the power whose votes name it."""
        powers, total = self._inbox.powers_by_operator(), sum(self._inbox.powers)
        power = dict.fromkeys(filter(self._can_void, numbers), 0)
        for operator, vote in self._resolutions.votes_for(VoidFeeds):
            self.context.engine.meter.look(len(vote.feeds))
            for number in power.keys() & vote.feeds:
                power[number] += powers.get(operator, 0)
        return {number: PPM * part // total for number, part in power.items()}

    # ---- stored state -------------------------------------------------------------------------

    def counters(self) -> tuple[object, ...]:
        """The root of the feeds' tree, where a reader finds it under the validators' signatures."""
        return ((FEEDS_ROOT, self.table.tree.root),) if self.added else ()

    def record(self) -> FeedsRecord:
        return FeedsRecord(
            self.added,
            list(self.table.slots),
            [(number, sorted(values.items())) for number, values in self.reported.items()],
            list(self.averages.by_feed.values()),
            self.chances,
            sorted(self.hits.items()),
            [*self._resolutions.votes_for(AddFeeds), *self._resolutions.votes_for(VoidFeeds)],
            self._resumed_ms,
        )

    def restore(self, record: FeedsRecord) -> None:
        self.added, self.table = record.added, FeedTable(self.context.network, record.slots)
        self.reported = {number: dict(values) for number, values in record.reports}
        self.averages = Averages(self.context, record.averages)
        self.chances, self.hits = record.chances, Counter(dict(record.hits))
        self._resumed_ms = record.resumed_ms
        self._resolutions.restore_votes(record.votes)
