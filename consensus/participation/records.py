"""The records of participation: measurements, convictions, and each operator's standing."""

from collections.abc import Mapping
from dataclasses import dataclass

from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.election.scores import SCORE_ONE as SCORE_ONE


@dataclass(frozen=True, slots=True)
class Tally:
    """How often a duty was due, and how often it was done."""

    hits: int
    chances: int


@dataclass(frozen=True, slots=True)
class Conviction:
    """A conviction by evidence in a committed block: `operator` signed twice in one slot.

    `epoch` is that of the statements, `slot` their kind (see `consensus.evidence.Slot`), `height`
    that of the block which holds the proof.
    """

    operator: bytes
    epoch: int
    slot: int
    height: int


@dataclass(frozen=True, slots=True)
class Measurement:
    """The measured participation of the members of `epoch`, by operator and name of the duty.

    `convicted` are those against whom blocks of this epoch brought proofs, whichever epoch the
    proofs are about: each operator once per epoch of its offence.
    """

    epoch: int
    duties: Mapping[bytes, Mapping[str, Tally]]
    convicted: tuple[Conviction, ...]


class Standing(Record):
    """An operator's state that carries over from epoch to epoch.

    score         Q, in parts of `SCORE_ONE`
    idle          epochs in a row in which it was a member and did not vote; who enters begins one
                  short of jail
    below         closings in a row at which its stake was too small for a member
    jailed_until  the first epoch in which it may be a member again; 0: it is not jailed
    waits         the first epoch for which it could have been let in; 0 while it does not wait
    """

    operator: Bytes20
    score: Unsigned
    idle: Unsigned
    below: Unsigned
    jailed_until: Unsigned
    waits: Unsigned


@dataclass(frozen=True, slots=True)
class Candidate:
    """A registration, as the registry shows it when an epoch is closed; `stake` in units.

    `leaving` wants out of the set, `unjail` asks to be released. `consensus` and `node` are the
    keys that are to be in force with the next set. `backing` is its part of the weight of all
    ballots, 0 if it has lost, and an entrant brings its `score` as an attester.
    Both are in parts of `SCORE_ONE`.
    """

    operator: bytes
    consensus: bytes
    stake: int
    leaving: bool
    unjail: bool
    node: bytes
    backing: int
    score: int
