"""The record of validators that snapshots hold.

    section = PARTICIPATION.pack(participation.record())
    participation = Participation.restored(genesis, committee, PARTICIPATION.unpack(sections))

It says what happened, not how the classes beside it are cut, and all nodes that executed the same
blocks write the same. An epoch is reported as it was judged: later rules may judge otherwise. Lists
"by member" go in the order of the epoch's set, and `asked` and `answered` are bit masks by place.
"""

from collections.abc import Mapping
from typing import Any, Final

from outcry.consensus import Evidence, Member, ValidatorSet
from outcry.consensus.participation import PaceRecord, Standing
from outcry.consensus.participation.judgement import Reason
from outcry.consensus.participation.remembered import ConvictionRecord, OpeningRecord, WitnessRecord
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.sealing import Sealed
from outcry.primitives.sections import Form, Section, decode, encode
from outcry.primitives.validator_set import PlaceMask


class TalliesRecord(Record):
    """A duty's stored tallies: by member how often it was done, and how often it was due."""

    duty: str
    hits: list[Unsigned]
    chances: list[Unsigned]


class VerdictRecord(Record):
    """A punishment, see `Verdict`."""

    operator: Bytes20
    slash_ppm: Unsigned
    jailed: bool
    reason: Reason


class ShownRecord(Record):
    """The stored outcome of storage challenges, whose time was over with the block of `height`."""

    height: Unsigned
    asked: PlaceMask
    answered: PlaceMask


class EpochRecord(Record):
    """An epoch that is over, as it was judged then.

    duties     what its members did
    convicted  contradictions that its blocks prove
    qualities  of the members, from the duties
    weights    by member: its part of the rewards is its weight among all
    verdicts   the punishments, ascending by operator
    standings  what was known of all operators then, in the same order
    shown      who showed pieces of files, None if nobody was asked
    """

    opening: OpeningRecord
    duties: list[TalliesRecord]
    convicted: list[ConvictionRecord]
    qualities: list[Unsigned]
    weights: list[Unsigned]
    verdicts: list[VerdictRecord]
    standings: list[Standing]
    shown: ShownRecord | None


class ElectionRecord(Record):
    """The newest election: the set of the next epoch, and the operators released from jail.

    The reasons of the others are left out: they are sentences, which may improve, and the next
    epoch brings new ones.
    """

    members: ValidatorSet
    released: list[Bytes20]


class SpanRecord(Record):
    """The epochs from `first` to `last`."""

    first: Unsigned
    last: Unsigned


class SeedRecord(Record):
    """The stored beacon seed that the validator at `place` dealt."""

    place: Unsigned
    sealed: Sealed


class SeedsRecord(Record):
    """The seeds of `epoch` in the order of their blocks, None once they are due.

    They are with the first block whose time is at least `closes_ms`.
    """

    epoch: Unsigned
    closes_ms: Unsigned
    dealt: list[SeedRecord] | None


class QuestionRecord(Record):
    """A stored `Question`: the piece of a file that validator `place` has to show, or has shown."""

    place: Unsigned
    lease: Unsigned
    cid: bytes
    size: Unsigned
    pieces: bytes
    index: Unsigned
    is_answered: bool


class ChallengesRecord(Record):
    """The stored storage challenges of `epoch`, open until block time `closes_ms`, then `shown`."""

    epoch: Unsigned
    closes_ms: Unsigned
    questions: list[QuestionRecord]
    shown: ShownRecord | None


class ProofRecord(Record):
    """The stored `evidence` against `member` that the block of `height` holds."""

    height: Unsigned
    evidence: Evidence
    member: Member


class ParticipationRecord(Record):
    """The stored state of participation: all that later sets, verdicts and answers depend on.

    before      the set of the epoch before the oldest one in here, None if that was the first
    epochs      those that are over, as far as they are kept, the oldest first
    running     the one after them
    standings   what is known of operators, ascending by operator
    election    None before the second epoch
    agreed      the epochs whose set was agreed on, ascending; in others the one before stayed
    beacon      32 bytes that the seeds of all epochs have led to
    proofs      contradictions, as far as they are kept, the oldest first
    """

    before: ValidatorSet | None
    epochs: list[EpochRecord]
    running: WitnessRecord
    standings: list[Standing]
    election: ElectionRecord | None
    agreed: list[SpanRecord]
    beacon: Bytes32
    seeds: SeedsRecord
    challenges: ChallengesRecord
    proofs: list[ProofRecord]


def _from_version_1(kept: Mapping[str, Section]) -> ParticipationRecord:
    """An election had the median of the stakes as its last field."""
    fields = decode(kept["participation"].data, list[Any])
    if election := fields[ParticipationRecord.__struct_fields__.index("election")]:
        election.pop()
    return decode(encode(fields), ParticipationRecord)


PARTICIPATION: Final = Form("participation", 2, ParticipationRecord, older={1: _from_version_1})
PACE: Final = Form("pace", 1, PaceRecord)  # only where the limits count in days
