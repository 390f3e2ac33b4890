"""Tracks validators' participation, their penalties and rewards, and the next set.

    participation = Participation(genesis)
    epoch = participation.before(block, excused)          # verdicts, with an epoch's first block
    result = exchange.apply(BlockInput(..., epoch=epoch))
    participation.after(exchange.roster())                # then `next_set` is that of the next
    participation = Participation.restored(genesis, committee, participation.record())

Here consensus, which knows who did their duty, meets the exchange, which holds the stakes. All of
it follows from committed blocks, inside execution, alike on every node: what was measured in
epoch e - 1 is judged with the first block of e, agreed on while e runs, in force in e + 1.

See docs/internals/participation.md.
"""

from array import array
from bisect import bisect_right
from collections import deque
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, replace

from msgspec import structs

from outcry.consensus import Block, Committee, Evidence, Member, ValidatorSet
from outcry.consensus.participation import (
    Election,
    Judgement,
    Measurement,
    Opening,
    Pace,
    PaceRecord,
    Rules,
    Standing,
    Tally,
    Verdict,
    Witness,
    elect,
    judge,
)
from outcry.consensus.participation.remembered import conviction_records, convictions_of
from outcry.exchange import EpochInput, Exchange, Registration
from outcry.exchange.types.network import FIRST_EPOCH, NetworkGenesis
from outcry.exchange.types.reports import NONE_OWED, OwedReports
from outcry.features.leases.rules import Leases
from outcry.node.validators.beacon import Seed, Seeds, mix
from outcry.node.validators.challenges import Challenges, Shown
from outcry.node.validators.epoch_inputs import candidates_of, epoch_input
from outcry.node.validators.owed_reports import with_owed_reports
from outcry.node.validators.remembered import (
    ElectionRecord,
    EpochRecord,
    ParticipationRecord,
    ProofRecord,
    SpanRecord,
    TalliesRecord,
    VerdictRecord,
)
from outcry.primitives import codec
from outcry.primitives.hashing import digest
from outcry.primitives.sealing import Opening as Opened
from outcry.primitives.validator_set import marked_seed

# Both are alike on all nodes, because snapshots hold what is kept.
REPORTS_KEPT_ITEMS_MAX = 64  # epochs whose numbers a node can still explain
PROOFS_KEPT_ITEMS_MAX = 256  # contradictions in committed blocks that a node can still show
_BINDING = "outcry/participation/1"
_NO_CHALLENGES = Shown(0, 0, 0)


@dataclass(frozen=True)
class Proof:
    """The `evidence` in block `height` against `member`, as it was in the epoch in question."""

    height: int
    evidence: Evidence
    member: Member


@dataclass(frozen=True)
class EpochReport:
    """All about one closed epoch: what was measured, the verdicts, and what followed.

    opening    where it began, to look at its blocks again
    members    the set that was measured
    judgement  scores, slashes and rewards that follow
    shown      who was asked for pieces of files, and showed them; None if nobody was
    """

    opening: Opening
    members: ValidatorSet
    measured: Measurement
    judgement: Judgement
    shown: Shown | None

    def record(self) -> EpochRecord:
        """All but the set of the epoch before, see `Opening.record`."""
        operators = [member.operator for member in self.members.members]
        measured, judgement = self.measured, self.judgement
        tallies = {
            name: [measured.duties[operator][name] for operator in operators]
            for name in measured.duties[operators[0]]
        }
        return EpochRecord(
            opening=self.opening.record(),
            duties=[
                TalliesRecord(name, [item.hits for item in found], [item.chances for item in found])
                for name, found in tallies.items()
            ],
            convicted=conviction_records(measured.convicted),
            qualities=[judgement.qualities[operator] for operator in operators],
            weights=[weight for _, weight in judgement.weights],
            verdicts=[
                VerdictRecord(item.operator, item.slash_ppm, item.jailed, item.reason)
                for item in judgement.verdicts
            ],
            standings=list(judgement.standings.values()),
            shown=None if self.shown is None else self.shown.record(),
        )

    @classmethod
    def restored(
        cls, network: bytes, before: ValidatorSet | None, record: EpochRecord
    ) -> "EpochReport":
        opening = Opening.restored(network, before, record.opening)
        operators = [member.operator for member in opening.members.members]
        duties = {
            operator: {item.duty: Tally(item.hits[at], item.chances[at]) for item in record.duties}
            for at, operator in enumerate(operators)
        }
        judgement = Judgement(
            {item.operator: item for item in record.standings},
            tuple(
                Verdict(item.operator, item.slash_ppm, item.jailed, item.reason)
                for item in record.verdicts
            ),
            tuple(zip(operators, record.weights, strict=True)),
            dict(zip(operators, record.qualities, strict=True)),
        )
        measured = Measurement(opening.members.epoch, duties, convictions_of(record.convicted))
        shown = Shown.restored(record.shown)
        return cls(opening, opening.members, measured, judgement, shown)


class Participation:
    """One node's record of all validators' participation, as far as it has executed."""

    def __init__(self, genesis: NetworkGenesis, committee: Committee) -> None:
        staking = genesis.exchange.staking
        if staking is None:
            raise ValueError("without stakes nothing changes the set")
        self.rules = Rules(stake_min=staking.stake_min)
        self._network = committee.network
        self._first_epoch_ms = genesis.epoch_ms
        self._changed_epoch_ms = 0
        # Of its own: it is read in another thread than the agreement's.
        first = Committee.of(committee.network, committee.set) if committee.set else committee
        self._witness = Witness.first(first)
        self._standings: Mapping[bytes, Standing] = {}
        self._released: tuple[bytes, ...] = ()
        self.reports: deque[EpochReport] = deque(maxlen=REPORTS_KEPT_ITEMS_MAX)
        self.proofs: deque[Proof] = deque(maxlen=PROOFS_KEPT_ITEMS_MAX)
        self.seeds = Seeds(committee.network, genesis.epoch_ms)
        """The keys that validators have dealt for the beacon in this epoch."""
        self.due: tuple[Seed, ...] = ()
        """Those of them that are opened with the newest block."""
        self._beacon = bytes(32)
        self.challenges = Challenges(committee.network, genesis.epoch_ms)
        """Pieces of files that validators have to show in this epoch."""
        self.election: Election | None = None
        """The newest one: the set of the next epoch, and why others are not in it."""
        self.pace: Pace | None = None
        """The limits that count in days; None before the first block, and without a day."""
        self._agreed_for = array("Q", [FIRST_EPOCH])  # epochs whose set was agreed on; ascending

    @classmethod
    def of(cls, genesis: NetworkGenesis, committee: Committee) -> "Participation | None":
        """That of a network; None where nobody has a stake and the set never changes."""
        return None if genesis.exchange.staking is None else cls(genesis, committee)

    def record(self) -> ParticipationRecord:
        """All that is remembered between two blocks; `pace` has a record of its own."""
        oldest = self.reports[0].opening if self.reports else self._witness.opening
        election = self.election
        return ParticipationRecord(
            before=oldest.before,
            epochs=[report.record() for report in self.reports],
            running=self._witness.record(),
            standings=[self._standings[operator] for operator in sorted(self._standings)],
            election=None
            if election is None
            else ElectionRecord(election.set, list(election.released)),
            agreed=_spans(self._agreed_for),
            beacon=self._beacon,
            seeds=self.seeds.record(),
            challenges=self.challenges.record(),
            proofs=[ProofRecord(item.height, item.evidence, item.member) for item in self.proofs],
        )

    @classmethod
    def restored(
        cls,
        genesis: NetworkGenesis,
        committee: Committee,
        record: ParticipationRecord,
        pace: PaceRecord | None = None,
    ) -> "Participation":
        """One that goes on from a `record`, like the one that gave it.

        `genesis` and `committee` are as for a new one. Its election gives no reasons and no targets
        until the next epoch begins: nothing depends on them.
        """
        found, network, before = cls(genesis, committee), committee.network, record.before
        for item in record.epochs:
            report = EpochReport.restored(network, before, item)
            found.reports.append(report)
            before = report.members
        found._witness = Witness.restored(network, before, record.running)
        found._standings = {item.operator: item for item in record.standings}
        found.election = _election(record.election, found._standings)
        found._released = () if found.election is None else found.election.released
        found._agreed_for = array("Q", _epochs(record.agreed))
        found.pace = None if pace is None else Pace(pace)
        found._beacon = record.beacon
        found.seeds = Seeds.restored(network, genesis.epoch_ms, record.seeds)
        found.seeds.expect(record.running.following or found.in_force)
        found.challenges = Challenges.restored(network, found.epoch_ms, record.challenges)
        found.proofs.extend(
            Proof(item.height, item.evidence, item.member) for item in record.proofs
        )
        return found

    @property
    def epoch(self) -> int:
        """The epoch of the newest executed block."""
        return self._witness.epoch

    @property
    def in_force(self) -> ValidatorSet:
        """The set of that epoch."""
        return self._witness.in_force

    @property
    def epoch_ms(self) -> int:
        """How long that epoch lasts."""
        return self.in_force.epoch_ms(self._first_epoch_ms)

    @property
    def committee(self) -> Committee:
        """The set in force, as those who sign."""
        return self._witness.opening.committee

    @property
    def sets(self) -> list[ValidatorSet]:
        """The set of the epoch before, if there was one, and the one in force."""
        before = self._witness.opening.before
        return [self.in_force] if before is None else [before, self.in_force]

    @property
    def standings(self) -> Mapping[bytes, Standing]:
        """What is remembered of every operator."""
        return self._standings

    def before(
        self,
        block: Block,
        excused: Collection[bytes] = (),
        leases: Leases | None = None,
        owed_reports: Callable[[], OwedReports] = lambda: NONE_OWED,
    ) -> EpochInput | None:
        """The exchange's epoch input for this block; None within an epoch.

        `excused` are the operators whose programs may not have known the rules of the epoch before.
        """
        self.due = self.seeds.see(block)
        if block.change is not None:
            self._agreed_for.append(block.epoch + 1)
        opening, members = self._witness.opening, self._witness.in_force
        shown = self.challenges.shown
        now = self.challenges.see(block, leases) or _NO_CHALLENGES
        measured = self._witness.see(block, now.asked, now.answered)
        for evidence in block.evidence:
            member = self._witness.accused(evidence)
            if member is not None:
                self.proofs.append(Proof(block.height, evidence, member))
        begun = None
        if measured is not None:
            measured = with_owed_reports(measured, owed_reports())
            self.challenges.epoch_ms = self.epoch_ms
            judgement = self._judge(measured, members, excused)
            self.reports.append(EpochReport(opening, members, measured, judgement, shown))
            begun = self._begin_epoch(members, judgement)
        if self.pace is not None:
            self.pace.see(block.time_ms, ((link.author, link.time_ms) for link in block.links))
        return begun

    def _judge(
        self, measured: Measurement, members: ValidatorSet, excused: Collection[bytes]
    ) -> Judgement:
        """Judge the epoch that has just ended."""
        if self.pace is None:
            return judge(self.rules, measured, members, self._standings, excused)
        return self.pace.close_epoch(self.rules, measured, members, self._standings, self.in_force)

    def _begin_epoch(self, judged: ValidatorSet, judgement: Judgement) -> EpochInput:
        """Adopt the standings of a judgement, and return what the exchange has to carry out."""
        self._standings = judgement.standings
        in_force, binding = self.in_force, self._binding(self.in_force)
        return epoch_input(in_force, judged, judgement, self._released, binding, self.epoch_ms)

    def mix_beacon(
        self, openings: Mapping[bytes, Opened], leases: Leases | None, time_ms: int
    ) -> bytes | None:
        """The new beacon, if seeds were due; `openings` are by name.

        It decides which pieces of files have to be shown, and who keeps what was leased since the
        last time.
        """
        if not self.due:
            return None
        found = [openings.get(seed.context) for seed in self.due]
        keys = [b"" if item is None else item.key for item in found]
        self._beacon = mix(self._network, self._beacon, keys)
        if leases is not None:
            before = self._witness.opening.before
            self.challenges.draw(self._beacon, leases, before, self.in_force, time_ms)
            leases.give_keys(self._beacon)
        return self._beacon

    def follow_parameters(self, exchange: Exchange) -> None:
        """Take over what proposals can change: before each election, and after a restore."""
        assert exchange.staking is not None
        self.rules = replace(self.rules, stake_min=exchange.staking.stake_min)
        self._changed_epoch_ms = exchange.changed_epoch_ms

    def count_in_days(self, day_ms: int, time_ms: int) -> None:
        """Apply the limits of `Pace` from the block of `time_ms` on, unless `day_ms` is 0."""
        if day_ms and self.pace is None:
            self.pace = Pace(PaceRecord(day_ms, time_ms))

    def after(self, roster: Iterable[Registration]) -> None:
        """Compute the set of the next epoch; once, after an epoch's first block."""
        in_force, standings = self._witness.in_force, self._standings
        candidates = candidates_of(roster, in_force)
        if self.pace is None:
            election = elect(self.rules, in_force, standings, candidates, in_force.epoch + 1)
        else:
            election = self.pace.elect(self.rules, in_force, standings, candidates, self.epoch_ms)
        seed = marked_seed(self._beacon, self._changed_epoch_ms)
        election = replace(election, set=structs.replace(election.set, seed=seed))
        self.election = election
        self._standings, self._released = election.standings, election.released

    @property
    def next_set(self) -> bytes | None:
        """The newest set that was computed, for the epoch after that of the newest block."""
        return None if self.election is None else codec.encode(self.election.set)

    def _binding(self, in_force: ValidatorSet) -> bytes:
        """A digest of everything that later sets depend on: it makes the state root bind it."""
        standings = [self._standings[operator] for operator in sorted(self._standings)]
        pace = [] if self.pace is None else [self.pace.record()]
        return digest(_BINDING, self._network, codec.encode([in_force, standings, *pace]))

    def measured_so_far(self) -> Measurement:
        """Measure the running epoch as if its newest block were its last."""
        witness = self._witness
        return Witness.restored(self._network, witness.opening.before, witness.record()).close()

    def decides_since(self, epoch: int) -> int:
        """Since which epoch the set of `epoch` decides."""
        return self._agreed_for[max(1, bisect_right(self._agreed_for, epoch)) - 1]

    def opening(self, epoch: int) -> Opening | None:
        """Where an epoch began; None for one that is too old, or to come."""
        if epoch == self._witness.epoch:
            return self._witness.opening
        found = (report.opening for report in self.reports if report.measured.epoch == epoch)
        return next(found, None)


def _election(
    record: ElectionRecord | None, standings: Mapping[bytes, Standing]
) -> Election | None:
    if record is None:
        return None
    return Election(
        set=record.members,
        standings=standings,
        released=tuple(record.released),
        reasons={},
        targets={},
        moved=0,
        moved_max=0,
    )


def _spans(epochs: Iterable[int]) -> list[SpanRecord]:
    """Ascending epochs, as few spans."""
    spans: list[SpanRecord] = []
    for epoch in epochs:
        if spans and epoch <= spans[-1].last + 1:
            spans[-1] = SpanRecord(spans[-1].first, epoch)
        else:
            spans.append(SpanRecord(epoch, epoch))
    return spans


def _epochs(spans: Iterable[SpanRecord]) -> list[int]:
    return [epoch for span in spans for epoch in range(span.first, span.last + 1)]
