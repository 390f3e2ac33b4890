"""States as tables: what this validator may sign next, and when it may sign at all.

The rules in `consensus.replica.safety` and `consensus.replica.state` walk these tables; the
diagrams in docs/internals/consensus.md are made from them.
"""

from collections.abc import Mapping
from enum import Enum

from outcry.consensus.faults import ForbiddenStep


class Ballot(Enum):
    """A validator's voting state in one round."""

    OPEN = "open"
    VOTED = "voted"
    GIVEN_UP = "given up"


class Signed(Enum):
    """The kinds of statement that a validator may sign in a round."""

    VOTE = "vote"
    TIMEOUT = "timeout"


class Voice(Enum):
    """A validator's signing state: whether it signs anything.

    ASKING    it has just started, and asks the others what its key has signed
    WATCHING  its journal was imported or begun anew, or lacks what others heard
    BEHIND    its journal knows of a later epoch than its blocks
    SPEAKING  it signs
    """

    ASKING = "asking"
    WATCHING = "watching"
    BEHIND = "behind"
    SPEAKING = "speaking"


class Learned(Enum):
    """The events that may change whether a validator signs."""

    NOTHING_LACKS = "a quorum has answered, and neither a signature nor a block is missing"
    SOMETHING_LACKS = "an answer or a block has a signature that the journal lacks"
    OF_JOURNAL = "the journal's epoch begins"
    FRESH = "an epoch younger than this process begins"


Ballots = Mapping[Ballot, Mapping[Signed, Ballot]]
Voices = Mapping[Voice, Mapping[Learned, Voice]]

BALLOTS: Ballots = {
    Ballot.OPEN: {Signed.VOTE: Ballot.VOTED, Signed.TIMEOUT: Ballot.GIVEN_UP},
    Ballot.VOTED: {Signed.TIMEOUT: Ballot.GIVEN_UP},
    Ballot.GIVEN_UP: {},
}

VOICES: Voices = {
    Voice.ASKING: {
        Learned.NOTHING_LACKS: Voice.SPEAKING,
        Learned.SOMETHING_LACKS: Voice.WATCHING,
    },
    Voice.WATCHING: {Learned.FRESH: Voice.SPEAKING},
    Voice.BEHIND: {Learned.OF_JOURNAL: Voice.SPEAKING},
    Voice.SPEAKING: {},
}


def signs(ballot: Ballot, signed: Signed) -> Ballot:
    """The ballot after signing. Errors: `ForbiddenStep` when the table has no such step."""
    after = BALLOTS[ballot].get(signed)
    if after is None:
        raise ForbiddenStep(
            f"it was about to sign a {signed.value} in a round that is {ballot.value}"
        )
    return after
