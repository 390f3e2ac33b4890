"""Reads validators' performed duties, and the next set, from committed blocks.

    witness = Witness(committee)                    # of the genesis, or of a kept `Opening`
    for block in committed_blocks:
        measured = witness.see(block)               # with the first block of the next epoch
        if measured is not None: ...
    witness = Witness.restored(network, before, witness.record())       # goes on like the other

Blocks were checked before they were committed; nothing is checked again. The witness computes
who led which round from the same ancestors as everybody else.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from msgspec.structs import astuple

from outcry.consensus.block import Block
from outcry.consensus.committee import Committee
from outcry.consensus.evidence import Evidence
from outcry.consensus.late import voters_of
from outcry.consensus.leaders import SKIPPED_ROUNDS_MAX, Standing, carried_over
from outcry.consensus.participation.duties import DUTIES, Duty, Facts, Missed
from outcry.consensus.participation.records import Conviction, Measurement, Tally
from outcry.consensus.participation.remembered import (
    DutiesRecord,
    OpeningRecord,
    WitnessRecord,
    conviction_records,
    convictions_of,
    standing_of,
    turns_of,
)
from outcry.primitives.prices import decode_prices
from outcry.primitives.validator_set import Member, ValidatorSet


@dataclass(frozen=True)
class Opening:
    """Where an epoch begins for a witness: above `height`, with these committees and leaders."""

    height: int
    before: ValidatorSet | None
    committee: Committee
    standing: Standing

    @property
    def members(self) -> ValidatorSet:
        """The set that decides in the epoch. Errors: `ValueError` if it never changes."""
        if self.committee.set is None:
            raise ValueError("without a set of validators there is nothing to measure")
        return self.committee.set

    def record(self) -> OpeningRecord:
        """All but `before`, which is the set of another epoch."""
        return OpeningRecord(self.height, self.members, turns_of(self.standing))

    @classmethod
    def restored(
        cls, network: bytes, before: ValidatorSet | None, record: OpeningRecord
    ) -> "Opening":
        committee = Committee.of(network, record.members)
        return cls(record.height, before, committee, standing_of(record.standing))


class Witness:
    """Counts the duties of one epoch after the other. With `misses_max` see `Duty`.

    Errors: `ValueError` for a committee whose set never changes.
    """

    def __init__(self, opening: Opening, *, misses_max: int = 0) -> None:
        self._misses_max = misses_max
        self._begin(opening)

    @classmethod
    def first(cls, committee: Committee) -> "Witness":
        """One that begins with the genesis."""
        return cls(Opening(0, None, committee, committee.leaders.first()))

    def record(self) -> WitnessRecord:
        """All that it needs to go on; misses that it names are not in it."""
        return WitnessRecord(
            opening=self.opening.record(),
            round=self._round,
            standing=turns_of(self._standing),
            settled=turns_of(self._settled),
            following=self._following,
            convicted=conviction_records(self._convicted),
            duties=DutiesRecord(*(duty.record() for duty in self._duties)),
        )

    @classmethod
    def restored(
        cls, network: bytes, before: ValidatorSet | None, record: WitnessRecord
    ) -> "Witness":
        """One that goes on from a `record`, like the one that gave it; `before` is the set of the
        epoch before."""
        found = cls(Opening.restored(network, before, record.opening))
        found._round = record.round
        found._standing = standing_of(record.standing)
        found._settled = standing_of(record.settled)
        found._following = record.following
        found._convicted = list(convictions_of(record.convicted))
        for duty, counted in zip(found._duties, astuple(record.duties), strict=True):
            duty.go_on(counted)
        return found

    def _begin(self, opening: Opening) -> None:
        committee = opening.committee
        self.opening = opening
        self.in_force = opening.members
        self._following: ValidatorSet | None = None
        self._committee = committee
        self._before = opening.before
        self._standing = self._settled = opening.standing
        self._round = 0
        self._members = committee.members
        powers = committee.weights if committee.is_by_ballots else ()
        self._duties: list[Duty[Any]] = [
            kind(self._members, self._misses_max, powers) for kind in DUTIES
        ]
        self._convicted: list[Conviction] = []

    @property
    def epoch(self) -> int:
        """The epoch that is being measured."""
        return self._committee.epoch

    def see(self, block: Block, challenged: int = 0, answered: int = 0) -> Measurement | None:
        """The next committed block; what was measured in the epoch that it ends by beginning
        another one.

        `challenged` and `answered` are for the duty "store", see `Facts`.
        """
        measured = None
        if block.epoch > self._committee.epoch:
            measured = self.close()
            self._go_on(block)
        facts = self._facts(block, challenged, answered)
        for duty in self._duties:
            duty.see(facts)
        for item in block.evidence:
            member = self.accused(item)
            if member is not None:
                found = Conviction(member.operator, item.epoch, item.slot, block.height)
                self._convicted.append(found)
        if block.change is not None:
            self._following = block.change.following()
        return measured

    def close(self) -> Measurement:
        """What was measured in the epoch up to here; nothing more may be seen of it."""
        for duty in self._duties:
            duty.close()
        tallies = {duty.name: duty.tallies() for duty in self._duties if duty.is_measured}
        duties: dict[bytes, Mapping[str, Tally]] = {
            member.operator: {name: found[member.place] for name, found in tallies.items()}
            for member in self.in_force.members
        }
        return Measurement(self.epoch, duties, tuple(self._convicted))

    def misses(self, place: int) -> dict[str, list[Missed]]:
        """What was counted against a validator, by duty; after `close`."""
        return {duty.name: duty.misses(place) for duty in self._duties}

    def _go_on(self, block: Block) -> None:
        """The epoch of `block` begins."""
        before = self._committee
        committee = before.next(self._following).staying(block.epoch)
        standing = carried_over(self._standing, self._round, before.holders, committee.holders)
        self._begin(Opening(block.height - 1, before.set, committee, standing))

    def _facts(self, block: Block, challenged: int, answered: int) -> Facts:
        committee, parent_round = self._committee, self._round
        first = max(parent_round + 1, block.round - SKIPPED_ROUNDS_MAX)
        failed = tuple(
            (committee.leader(round_, self._settled), round_)
            for round_ in range(first, block.round)
        )
        passed_over = tuple(
            (due, round_)
            for round_ in range(first, block.round + 1)
            if (due := committee.forfeited(round_, self._settled)) is not None
        )
        linked = 0
        for link in block.links:
            linked |= 1 << link.author
        standing = committee.standing_after(self._standing, self._settled, parent_round, block)
        if block.round == parent_round + 1:
            self._settled = self._standing
        self._standing, self._round = standing, block.round
        return Facts(
            height=block.height,
            round=block.round,
            author=block.author,
            failed=failed,
            passed_over=passed_over,
            certified_round=block.qc.round,
            voters=voters_of(block.qc),
            late=tuple((vote.round, vote.voter) for vote in block.late),
            linked=linked,
            shares=tuple(
                (link.author, link.gave, link.withheld)
                for link in block.links
                if link.gave | link.withheld
            ),
            asked=challenged,
            answered=answered,
            time_ms=block.time_ms,
            prices=tuple(
                (link.author, prices)
                for link in block.links
                if link.answer and (prices := decode_prices(link.answer))
            ),
        )

    def accused(self, evidence: Evidence) -> Member | None:
        """Whom a proof in a block of this epoch is against, by the set of its own epoch."""
        members = self.in_force if evidence.epoch == self.epoch else self._before
        return None if members is None else members.at(evidence.signer)
