"""The duties of validators in every epoch, and how they are counted from committed blocks.

Source: docs/internals/participation.md, Duties.

    duties = [kind(members, misses_max=0) for kind in DUTIES]
    for facts in blocks: duty.see(facts)
    duty.tallies()
    other.go_on(duty.record())              # in the middle of an epoch

A duty sees committed blocks in order and nothing else, so everybody counts alike. A new one is a
class with the face of `Duty` and a line in `DUTIES`; until it is there, its weight goes to the
others. Its record is a field of `DutiesRecord`, which has the same order.
"""

from abc import ABC, abstractmethod
from collections import Counter, deque
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from fractions import Fraction
from typing import Any, Generic, TypeVar

from outcry.consensus.committee import lower_median
from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.participation.records import Tally
from outcry.consensus.participation.remembered import (
    CertifiedRecord,
    CountedRecord,
    PricesRecord,
    ReportsRecord,
    SharesRecord,
    VotesRecord,
)
from outcry.primitives.codec import Record
from outcry.primitives.prices import Price

SAID_ITEMS_MAX = 1_024  # different sayings about shares that are counted apart; then added up
REPORT_BLOCKS_MAX = 10  # a validator none of whose links is in so many blocks reports too late
PRICES_ROUND_MS = 5_000  # of block time: every member owes a price of each market so often
PRICE_OFF_PERCENT_MAX = 2  # a price that is further from the members' median is a miss

R = TypeVar("R", bound=Record | None)


@dataclass(frozen=True, slots=True)
class Facts:
    """The activity of validators that a committed block shows; sets are bit masks by place.

    `author` led `round`. Of the rounds since the parent, as (place, round): `failed` came to
    nothing, `passed_over` went to others because their leaders had failed before.
    `voters` signed the certificate of the parent, a block of `certified_round` and one height
    less; 0 where the epoch starts. `late` are (round, place) of late votes. `linked` have a report
    link in the block. `shares` say who gave and who withheld them, each as its author saw it.
    With this block it was time to show that files are kept: `asked` were to, `answered` did.
    `prices` are (author, report) in the order of the block's links, and `time_ms` is its time.
    """

    height: int
    round: int
    author: int
    failed: tuple[tuple[int, int], ...]
    passed_over: tuple[tuple[int, int], ...]
    certified_round: int
    voters: int
    late: tuple[tuple[int, int], ...]
    linked: int
    shares: tuple[tuple[int, int, int], ...] = ()
    asked: int = 0
    answered: int = 0
    time_ms: int = 0
    prices: tuple[tuple[int, Sequence[Price]], ...] = ()


@dataclass(frozen=True, slots=True)
class Missed:
    """A duty that was not done: `height` is that of the block which shows it.

    The block of that height was certified without the vote; or had no link of the validator for
    too long before it; or is the first since `round`, a turn that came to nothing, or went to
    another with `passed_over`; or has a link that says so of shares; or ends a round of prices.
    """

    height: int
    round: int
    passed_over: bool = False


class Duty(ABC, Generic[R]):
    """Counts one duty of the validators at the places `members` over one epoch.

    With `misses_max` it remembers up to so many misses of each, as long as it lives: they are not
    in its record. With `powers` by place, medians go by them, not by heads.
    """

    name: str

    def __init__(
        self, members: Sequence[int], misses_max: int = 0, powers: Sequence[int] = ()
    ) -> None:
        self._members = tuple(members)
        self._everybody = sum(1 << place for place in members)
        self._is_by_power = bool(powers)
        self._weights = {place: powers[place] if powers else 1 for place in members}
        self._misses_max = misses_max
        self._chances = dict.fromkeys(members, 0)
        self._missed = dict.fromkeys(members, 0)
        self._misses: dict[int, list[Missed]] = {place: [] for place in members}

    @abstractmethod
    def see(self, facts: Facts) -> None:
        """The next committed block."""

    @abstractmethod
    def close(self) -> None:
        """The epoch is over: count what was still open."""

    @abstractmethod
    def record(self) -> R:
        """All that is counted so far, before `close`."""

    @abstractmethod
    def go_on(self, record: R) -> None:
        """Begin with what another one of the same members has counted."""

    @property
    def is_measured(self) -> bool:
        """Whether the measurement of the epoch names it; after `close`."""
        return True

    def tallies(self) -> dict[int, Tally]:
        """By place; after `close`."""
        return {
            place: Tally(chances - self._missed[place], chances)
            for place, chances in self._chances.items()
        }

    def misses(self, place: int) -> list[Missed]:
        """The first ones that were counted against a validator, in order."""
        return list(self._misses[place])

    def _by_member(self, counts: Iterable[int]) -> dict[int, int]:
        return dict(zip(self._members, counts, strict=True))

    def _miss(self, places: int, missed: Missed) -> None:
        while places:
            place = (places & -places).bit_length() - 1
            places &= places - 1
            self._missed[place] += 1
            if len(self._misses[place]) < self._misses_max:
                self._misses[place].append(missed)


class VoteDuty(Duty[VotesRecord]):
    """The duty to vote: in a certificate that a block carries, or late within `LATE_ROUNDS_MAX`.

    Chances are the blocks whose certificates are carried by blocks of the epoch.
    """

    name = "vote"

    def __init__(
        self, members: Sequence[int], misses_max: int = 0, powers: Sequence[int] = ()
    ) -> None:
        super().__init__(members, misses_max, powers)
        self._open: dict[int, tuple[int, int]] = {}  # by round: height, voters
        self._blocks = 0

    def see(self, facts: Facts) -> None:
        if facts.certified_round:
            self._open[facts.certified_round] = facts.height - 1, facts.voters
        for round_, place in facts.late:
            height, voters = self._open[round_]
            self._open[round_] = height, voters | 1 << place
        while self._open:
            oldest = next(iter(self._open))
            if oldest + LATE_ROUNDS_MAX >= facts.round:
                return
            self._settle(oldest)

    def close(self) -> None:
        for round_ in list(self._open):
            self._settle(round_)
        self._chances = dict.fromkeys(self._members, self._blocks)

    def record(self) -> VotesRecord:
        waiting = [CertifiedRecord(at, voters) for at, (_, voters) in self._open.items()]
        return VotesRecord(self._blocks, list(self._missed.values()), waiting)

    def go_on(self, record: VotesRecord) -> None:
        self._blocks, self._missed = record.blocks, self._by_member(record.missed)
        self._open = {item.round: (0, item.voters) for item in record.open}  # misses name heights

    def _settle(self, round_: int) -> None:
        height, voters = self._open.pop(round_)
        self._blocks += 1
        self._miss(self._everybody & ~voters, Missed(height, round_))


class DecidedDuty(Duty[CountedRecord]):
    """A duty that each block decides at once, so that nothing stays open between blocks."""

    def close(self) -> None:
        """There is nothing to count."""

    def record(self) -> CountedRecord:
        return CountedRecord(list(self._chances.values()), list(self._missed.values()))

    def go_on(self, record: CountedRecord) -> None:
        self._chances = self._by_member(record.chances)
        self._missed = self._by_member(record.missed)


class ProposeDuty(DecidedDuty):
    """The duty to propose: a leader's rounds have to become committed blocks.

    A turn for which a leader is passed over is missed like one that failed: otherwise who never
    proposes would be asked once, then be excused.
    """

    name = "propose"

    def see(self, facts: Facts) -> None:
        self._chances[facts.author] += 1
        for turns, passed_over in ((facts.failed, False), (facts.passed_over, True)):
            for place, round_ in turns:
                self._chances[place] += 1
                self._miss(1 << place, Missed(facts.height, round_, passed_over))


class ReportDuty(Duty[ReportsRecord]):
    """The duty to report order: an own link in one of the last `REPORT_BLOCKS_MAX` blocks.

    The first blocks of an epoch are no chances: reports begin anew with it.
    """

    name = "report"

    def __init__(
        self, members: Sequence[int], misses_max: int = 0, powers: Sequence[int] = ()
    ) -> None:
        super().__init__(members, misses_max, powers)
        self._linked: deque[int] = deque(maxlen=REPORT_BLOCKS_MAX)
        self._blocks = 0

    def see(self, facts: Facts) -> None:
        self._linked.append(facts.linked)
        if len(self._linked) < REPORT_BLOCKS_MAX:
            return
        self._blocks += 1
        linked = 0
        for mask in self._linked:
            linked |= mask
        self._miss(self._everybody & ~linked, Missed(facts.height, facts.round))

    def close(self) -> None:
        self._chances = dict.fromkeys(self._members, self._blocks)

    def record(self) -> ReportsRecord:
        return ReportsRecord(self._blocks, list(self._missed.values()), list(self._linked))

    def go_on(self, record: ReportsRecord) -> None:
        self._blocks, self._missed = record.blocks, self._by_member(record.missed)
        self._linked.extend(record.linked)


class OpenDuty(Duty[SharesRecord]):
    """The duty to send decryption shares of sealed envelopes in time.

    Blocks do not hold shares, so this goes by what the links of others say of them. The peers are
    ranked by how much of it they saw withheld, and the one in the middle is believed: liars have
    less than half of their weight (`docs/internals/participation.md`).
    """

    name = "open"

    def __init__(
        self, members: Sequence[int], misses_max: int = 0, powers: Sequence[int] = ()
    ) -> None:
        super().__init__(members, misses_max, powers)
        self._reported: Counter[tuple[int, int, int]] = (
            Counter()
        )  # author, gave, withheld: few differ
        self._seen = {author: dict.fromkeys(members, (0, 0)) for author in members}
        self._withheld: list[tuple[int, int, Missed]] = []

    def see(self, facts: Facts) -> None:
        self._reported.update(facts.shares)
        if len(self._reported) > SAID_ITEMS_MAX:
            self._add_up()
        if self._misses_max:
            missed = Missed(facts.height, facts.round)
            self._withheld += [(author, places, missed) for author, _, places in facts.shares]

    def _add_up(self) -> None:
        """From what was said how often to (missed, chances) of each member, by each peer."""
        for (author, gave, withheld), times in self._reported.items():
            seen = self._seen[author]
            for place, (missed, chances) in seen.items():
                bad = withheld >> place & 1
                seen[place] = missed + times * bad, chances + times * (bad | gave >> place & 1)
        self._reported.clear()

    def record(self) -> SharesRecord:
        self._add_up()
        seen = [list(by_member.values()) for by_member in self._seen.values()]
        return SharesRecord(
            [[chances for _, chances in found] for found in seen],
            [[missed for missed, _ in found] for found in seen],
        )

    def go_on(self, record: SharesRecord) -> None:
        rows = zip(self._members, record.withheld, record.chances, strict=True)
        self._seen = {
            author: dict(zip(self._members, zip(missed, chances, strict=True), strict=True))
            for author, missed, chances in rows
        }

    def close(self) -> None:
        self._add_up()
        for place in self._members:
            believed = self._believed(place)
            if believed is None:
                continue
            self._missed[place], self._chances[place] = self._seen[believed][place]
            self._misses[place] = [
                item
                for author, places, item in self._withheld
                if author == believed and places >> place & 1
            ][: self._misses_max]

    def _believed(self, place: int) -> int | None:
        """The peer whose account of a member counts.

        By power, peers that say nothing rank first. A small voter may hold no shares, so that
        honest peers never mention it, and a single liar would be the median of the rest.
        """
        ranked = [
            ((Fraction(*seen[place]) if seen[place][1] else -1, peer), self._weights[peer])
            for peer, seen in self._seen.items()
            if peer != place and (seen[place][1] or self._is_by_power)
        ]
        return lower_median(ranked)[1] if ranked else None


class StoreDuty(DecidedDuty):
    """The duty to keep files: a validator that is asked for a piece has to show it in time.

    Which files there are is not consensus' business: `Facts` say who was asked.
    """

    name = "store"

    def see(self, facts: Facts) -> None:
        for place in self._members:
            self._chances[place] += facts.asked >> place & 1
        self._miss(facts.asked & ~facts.answered, Missed(facts.height, facts.round))


class OracleDuty(Duty[PricesRecord | None]):
    """The duty to report prices near those of the others, in each round of `PRICES_ROUND_MS`.

    A round begins with a block that has prices, and each member's last report in it counts. Every
    market that more than half of the weight has priced is a chance for all: liars have less, so
    they cannot make one up. A round that the epoch cuts short counts for nobody.
    """

    name = "oracle"

    def __init__(
        self, members: Sequence[int], misses_max: int = 0, powers: Sequence[int] = ()
    ) -> None:
        super().__init__(members, misses_max, powers)
        self._due = 0
        self._since_ms: int | None = None
        self._reported: dict[int, dict[int, int]] = {}  # by place, then by market: ticks

    def see(self, facts: Facts) -> None:
        if facts.prices and self._since_ms is None:
            self._since_ms = facts.time_ms
        for author, prices in facts.prices:
            reported = {price.market: price.ticks for price in prices}
            self._reported[author] = {market: ticks for market, ticks in reported.items() if ticks}
        if self._since_ms is not None and facts.time_ms >= self._since_ms + PRICES_ROUND_MS:
            self._settle(Missed(facts.height, facts.round))

    def _settle(self, missed: Missed) -> None:
        for market in {market for reported in self._reported.values() for market in reported}:
            given = {
                place: reported[market]
                for place, reported in self._reported.items()
                if market in reported
            }
            weighted = [(ticks, self._weights[place]) for place, ticks in given.items()]
            if 2 * sum(weight for _, weight in weighted) <= sum(self._weights.values()):
                continue
            middle = lower_median(weighted)
            near = sum(
                1 << place
                for place, ticks in given.items()
                if 100 * abs(ticks - middle) <= PRICE_OFF_PERCENT_MAX * middle
            )
            self._due += 1
            self._miss(self._everybody & ~near, missed)
        self._since_ms, self._reported = None, {}

    def close(self) -> None:
        self._chances = dict.fromkeys(self._members, self._due)

    @property
    def is_measured(self) -> bool:
        """An epoch without prices is reported as releases without an oracle report it."""
        return self._due > 0

    def record(self) -> PricesRecord | None:
        if not self._due and self._since_ms is None:
            return None
        ticks = [sorted(self._reported.get(place, {}).items()) for place in self._members]
        return PricesRecord(self._due, list(self._missed.values()), self._since_ms, ticks)

    def go_on(self, record: PricesRecord | None) -> None:
        if record is not None:
            self._due, self._missed = record.chances, self._by_member(record.missed)
            self._since_ms = record.since_ms
            self._reported = dict(zip(self._members, map(dict, record.said), strict=True))


DUTIES: tuple[type[Duty[Any]], ...] = (
    VoteDuty,
    ProposeDuty,
    ReportDuty,
    OpenDuty,
    StoreDuty,
    OracleDuty,
)
"""The duties that exist."""
