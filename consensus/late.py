"""Votes that came after their certificate was made (docs/internals/participation.md).

A certificate holds the first votes that make a quorum. Others arrive a little later, and they
are evidence of participation too: a block carries those for blocks below it that were certified
within the last `LATE_ROUNDS_MAX` rounds and whose certificates lack them. So nobody loses by
being far away, and no single leader can hide a vote. A leader's own votes do not count in its
block: a validator that shows its votes to nobody has not voted.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from outcry.consensus.certificate import QuorumCertificate
from outcry.consensus.committee import Committee
from outcry.primitives.codec import Bytes64, Record, Unsigned
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX, VALIDATORS_ITEMS_MAX, Place

LATE_ROUNDS_MAX = 10  # a vote that comes later than this was missed
LATE_VOTES_ITEMS_MAX = 2 * VALIDATORS_ITEMS_MAX  # more wait for the next block
LATE_VOTE_BYTES = 100  # more than one takes, encoded
LATE_BYTES_MAX = LATE_VOTE_BYTES * LATE_VOTES_ITEMS_MAX  # larger: refused with E002


class LateVote(Record):
    """A vote for the block below that was certified in `round`."""

    round: Unsigned
    voter: Place
    signature: Bytes64


@dataclass(frozen=True, slots=True)
class Certified:
    """A certified ancestor: its round and height, and as a bit mask whose votes are known."""

    round: int
    height: int
    block: bytes
    voters: int


Window = tuple[Certified, ...]
"""Certified ancestors of the last `LATE_ROUNDS_MAX` rounds, oldest first."""


def late_votes_max(committee: Committee) -> int:
    """How many late votes a block of this committee may carry."""
    return LATE_VOTES_ITEMS_MAX if committee.is_by_ballots else 2 * LEGACY_VALIDATORS_MAX


def voters_of(qc: QuorumCertificate) -> int:
    """The signers of a certificate, as a bit mask."""
    mask = 0
    for item in qc.signatures:
        mask |= 1 << item.voter
    return mask


def next_window(
    window: Window, qc: QuorumCertificate, height: int, round_: int, late: Iterable[LateVote]
) -> Window:
    """The window after a block of `round_` that carries `qc` for its parent of `height`."""
    found = {item.round: item for item in window if item.round + LATE_ROUNDS_MAX >= round_}
    if qc.round:
        found[qc.round] = Certified(qc.round, height, qc.block, voters_of(qc))
    for vote in late:
        item = found[vote.round]
        found[vote.round] = replace(item, voters=item.voters | 1 << vote.voter)
    return tuple(found.values())


def open_slots(
    window: Window, qc: QuorumCertificate, height: int, round_: int
) -> dict[int, Certified]:
    """By round, the certified blocks for which a block of `round_` may carry late votes."""
    return {item.round: item for item in next_window(window, qc, height, round_, ())}
