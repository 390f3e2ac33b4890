"""The vault's inbox: the entries that validators report, and those on which two thirds agree.

    inbox.observe(validator, observation)
    for entry in inbox.agreed(): carry_out(entry)

Every validator reports from its own EVM node. A report is taken only when it continues the
running hash after the entry consumed last, or after what the same validator reported before: so
validators that report the same hash saw the same history. Entries are consumed in order, each once.

A validator reports from `next_index` on, and again until that has moved: repeating costs nothing.
Where the chain took back what it reported, its newest report counts.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.feature import Feature
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.types.block import Entry, EntryKind, EpochInput, Observation
from outcry.exchange.types.faults import EntryMismatch
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.evm.anchors import EMPTY_ACCUMULATOR, entry_accumulator
from outcry.primitives.sections import Form

ENTRIES_AHEAD_MAX = 1_024  # a validator's reports further ahead are left for its next report
REQUESTS_PER_BLOCK_ITEMS_MAX = 16  # what is behind them waits for the next block: each may cancel
#                                    all orders of an owner


@dataclass(frozen=True, slots=True)
class InboxStatistics:
    """The progress through the vault's inbox.

    consumed  entries that the exchange has consumed
    waiting   the most entries that one validator has reported beyond those
    refused   observations that did not chain
    early     observations that were cut off because they went too far ahead
    """

    consumed: int
    waiting: int
    refused: int
    early: int


class ReporterRecord(Record):
    """The stored inbox reports of a validator's place: who holds it, its power, what it reported
    beyond the entries that are consumed, and the newest rollup block that it saw in the vault."""

    holder: bytes
    power: Unsigned
    entries: list[Entry]
    rollup: Unsigned


class InboxRecord(Record):
    """The stored state of the `Inbox`.

    Entries up to `next_index` are consumed. `has_holders`: whether the set may change.
    """

    next_index: Unsigned
    accumulator: Bytes32
    settled: Unsigned
    refused: Unsigned
    early: Unsigned
    has_holders: bool
    reporters: list[ReporterRecord]


class Inbox(Feature):
    """The vault's inbox: what each validator reported beyond the entries consumed so far.

    `next_index` is the number of the entry to be consumed next, `accumulator` the running
    hash before it.
    """

    needs = ("epochs",)
    is_shared = True
    sees_every_epoch = True  # prices are weighed by its powers
    form = Form("inbox", 1, InboxRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        powers = context.genesis.powers
        self._holders = context.genesis.holders()  # by place, as are the powers
        self._powers = tuple(powers)
        self._power_total = sum(powers)
        # By validator: entries next_index, next_index + 1, ... without a gap.
        self._reported: list[list[Entry]] = [[] for _ in powers]
        self._rollups = [0] * len(powers)
        self.settled = 0
        """The newest rollup block that the vault has, as more than two thirds of the power saw."""
        self.next_index = 0
        self.accumulator = EMPTY_ACCUMULATOR
        self._refused = 0
        self._early = 0

    @property
    def powers(self) -> tuple[int, ...]:
        """Those of the validators that report now, by place."""
        return self._powers

    @property
    def holders(self) -> list[bytes]:
        """Their operators by place; none where the set never changes."""
        return list(self._holders or ())

    def powers_by_operator(self) -> dict[bytes, int]:
        """The voters' powers. Errors: ValueError where the set never changes."""
        return dict(zip(self.holders, self._powers, strict=True))

    def begin_epoch(self, epoch: EpochInput) -> None:
        """From now on the validators of this epoch report.

        What a place reported whose holder has changed is forgotten, the rest stays.
        """
        holders, powers, before = epoch.holders, epoch.powers, self._holders or []
        kept = [
            place < len(before) and before[place] == holder for place, holder in enumerate(holders)
        ]
        self._reported = [
            self._reported[place] if stays else [] for place, stays in enumerate(kept)
        ]
        self._rollups = [self._rollups[place] if stays else 0 for place, stays in enumerate(kept)]
        self._holders = list(holders)
        self._powers = tuple(powers)
        self._power_total = sum(powers)

    def observe(self, validator: int, observation: Observation) -> None:
        """Take over what a validator reports.

        From: a committed report link of validator number `validator`.
        Checks: each entry continues the running hash.
        Effects: none for entries that are consumed already; otherwise the report counts. What
            came before a faulty entry stands.
        Errors: `EntryMismatch`, counted.
        """
        try:
            for entry in observation.entries:
                if not self._take(validator, entry):
                    self._early += 1
                    break
        except EntryMismatch:
            self._refused += 1
            raise
        self.note_rollup(validator, observation.rollup)

    def note_rollup(self, validator: int, number: int) -> None:
        """Take over which rollup block a validator saw last in the vault."""
        if validator >= len(self._rollups) or number <= self._rollups[validator]:
            return  # one that the chain takes back is sent again
        self._rollups[validator] = number
        seen = 0
        for known, power in sorted(zip(self._rollups, self._powers, strict=True), reverse=True):
            seen += power
            if is_quorum(seen, self._power_total):
                self.settled = max(self.settled, known)
                return

    def pending(self) -> list[Entry]:
        """The entries that anybody has reported and that are not consumed yet, with repetitions."""
        return [entry for reported in self._reported for entry in reported]

    def agreed(self) -> list[Entry]:
        """The next entries that more than two thirds of the power reported alike, in order, up to
        the last request that a block serves.

        They count as consumed from then on.
        """
        consumed: list[Entry] = []
        requests = 0
        while requests < REQUESTS_PER_BLOCK_ITEMS_MAX:
            entry = self._agreed_next()
            if entry is None:
                break
            requests += entry.kind is not EntryKind.DEPOSIT
            for reported in self._reported:
                if reported and reported[0] == entry:
                    del reported[0]
                else:
                    reported.clear()  # what followed another entry chains to nothing now
            self.next_index += 1
            self.accumulator = entry.accumulator
            consumed.append(entry)
        return consumed

    def due_ms(self) -> int:
        return NEVER if self._agreed_next() is None else NOW

    def statistics(self) -> InboxStatistics:
        """Counts since the start."""
        waiting = max(map(len, self._reported), default=0)
        return InboxStatistics(self.next_index, waiting, self._refused, self._early)

    def counters(self) -> tuple[int, bytes]:
        return self.next_index, self.accumulator

    def record(self) -> InboxRecord:
        holders = self._holders or [b""] * len(self._powers)
        rows = zip(holders, self._powers, self._reported, self._rollups, strict=True)
        return InboxRecord(
            self.next_index,
            self.accumulator,
            self.settled,
            self._refused,
            self._early,
            self._holders is not None,
            [ReporterRecord(*item) for item in rows],
        )

    def restore(self, record: InboxRecord) -> None:
        reporters = record.reporters
        self.next_index, self.accumulator = record.next_index, record.accumulator
        self.settled, self._refused, self._early = record.settled, record.refused, record.early
        self._holders = [item.holder for item in reporters] if record.has_holders else None
        self._powers = tuple(item.power for item in reporters)
        self._power_total = sum(self._powers)
        self._reported = [list(item.entries) for item in reporters]
        self._rollups = [item.rollup for item in reporters]

    def _take(self, validator: int, entry: Entry) -> bool:
        """Count one entry; False when it is too far ahead to be kept."""
        if validator >= len(self._reported) or (self._holders and not self._holders[validator]):
            raise EntryMismatch(f"there is no validator {validator} that could report entries")
        reported = self._reported[validator]
        position = entry.index - self.next_index
        if position < 0:
            return True
        if position < len(reported) and reported[position] == entry:
            return True
        if position >= ENTRIES_AHEAD_MAX:
            return False
        if position > len(reported):
            raise EntryMismatch(
                f"validator {validator} reports entry {entry.index} without those before it, from "
                f"{self.next_index} on"
            )
        previous = reported[position - 1].accumulator if position else self.accumulator
        check_chained(previous, entry)
        reported[position:] = [entry]  # what stood there the chain has taken back
        return True

    def _agreed_next(self) -> Entry | None:
        power: dict[Entry, int] = {}
        for reported, weight in zip(self._reported, self._powers, strict=True):
            if reported:
                total = power[reported[0]] = power.get(reported[0], 0) + weight
                if is_quorum(total, self._power_total):
                    return reported[0]
        return None


def deposited(paid: Iterable[tuple[bytes, int, int]]) -> list[Entry]:
    """The entries of an inbox that knows these deposits alone: (account, token, units) for each."""
    entries: list[Entry] = []
    accumulator = EMPTY_ACCUMULATOR
    for index, (account, token, units) in enumerate(paid):
        kind = EntryKind.DEPOSIT
        accumulator = entry_accumulator(accumulator, index, kind, account, token, units)
        entries.append(Entry(index, kind, account, token, units, accumulator))
    return entries


def check_chained(previous: bytes, entry: Entry) -> None:
    """Raise `EntryMismatch` unless `entry` continues the running hash `previous`."""
    if not entry.follows(previous):
        raise EntryMismatch(
            f"entry {entry.index} does not continue the running hash of the entries before it: "
            "the reporter's EVM endpoint shows another history"
        )
