"""How validators behave: a profile acts only on what its node hears and says, when it runs, or
what its operator asks for. Its replica and its execution are everybody's.

    habit = Shirking(Window(110, 125), silent_from=125, until=140)
    habit.begin(epoch, randomness)
    messages = habit.says(kind, payload, setting)

`Window(a, b)` are the epochs from `a` up to but without `b`. Epochs are those of agreement.
"""

import random
from collections.abc import Sequence
from dataclasses import dataclass, replace

from outcry.consensus import Committee, Kind, Timing, decode_block
from outcry.consensus.certificate import Vote, sign_vote
from outcry.devnet.lab.participation.operators import Operator
from outcry.exchange.types.actions import Action
from outcry.exchange.types.registration import RegistrationView
from outcry.features.staking.types.actions import Leave, Unjail
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of

VOTE_BYTES_MAX = 512
LATE_ROUNDS = 20  # idle rounds by which the late come too late: twice what is accepted
REST_ROUNDS = 12  # longer than a report may be silent
DOWN_PART = 5  # the flaky are down a fifth of the time
VOTED_ROUNDS = 2  # the first rounds of an epoch, in which those vote that only must not be jailed
ALWAYS_EPOCHS = 1 << 30

_OWN_WORK = (Kind.PROPOSAL, Kind.VOTE, Kind.LINK)
_CERTIFICATE_KINDS = (
    Kind.CERTIFICATE,
    Kind.TIMEOUT,
    Kind.TIMEOUT_CERTIFICATE,
)  # may hold the own vote


Message = tuple[int, bytes]


@dataclass(frozen=True, slots=True)
class Window:
    """Epochs from `start` up to but without `end`."""

    start: int
    end: int

    def __contains__(self, epoch: int) -> bool:
        return self.start <= epoch < self.end


ALWAYS = Window(0, ALWAYS_EPOCHS)
NEVER = Window(0, 0)


@dataclass(frozen=True, slots=True)
class Setting:
    """The context of a sent or received message: the sender's operator, the node's committee."""

    speaker: bytes
    place: int
    committee: Committee


class Habit:
    """The base profile, that of a diligent validator; others override what they must.

    `listens`, `speaks` tell whether `hears`, `says` have to be asked at all.
    """

    listens = speaks = False

    def __init__(self, operator: Operator) -> None:
        self.operator = operator
        self.epoch = 0

    def begin(self, epoch: int, _randomness: random.Random) -> None:
        """An epoch begins."""
        self.epoch = epoch

    def timing(self, usual: Timing) -> Timing:
        """The intervals and timeouts of its node."""
        return usual

    def runs(self, epoch: int) -> bool:
        """Whether the process runs in an epoch at all."""
        return epoch > 0

    def fails(self, epoch: int) -> bool:
        """Whether the others must do without its vote in an epoch, or in a part of it."""
        return not self.runs(epoch)

    def outage(self, _epoch: int) -> tuple[float, float] | None:
        """From when to when the process is down within an epoch, as parts of it."""
        return None

    def hears(self, _kind: int, _payload: bytes, _setting: Setting) -> bool:
        """Whether the replica gets a message."""
        return True

    def says(self, kind: int, payload: bytes, _setting: Setting) -> list[Message]:
        """The messages that leave in place of one."""
        return [(kind, payload)]

    def delay_blocks(self) -> int:
        """By how many idle block intervals its messages are late."""
        return 0

    def wishes(self, _epoch: int, _seen: RegistrationView | None, _network: bytes) -> list[Action]:
        """The operator's requests to the exchange when an epoch begins."""
        return []


class Flaky(Habit):
    """A validator down at random a fifth of the time: one crash an epoch, except in `pauses`."""

    def __init__(self, operator: Operator, pauses: Window = NEVER) -> None:
        super().__init__(operator)
        self._pauses = pauses
        self._from = 0.0

    def begin(self, epoch: int, randomness: random.Random) -> None:
        super().begin(epoch, randomness)
        self._from = randomness.random() * (1 - 1 / DOWN_PART)

    def fails(self, epoch: int) -> bool:
        return epoch not in self._pauses

    def outage(self, epoch: int) -> tuple[float, float] | None:
        return (self._from, self._from + 1 / DOWN_PART) if self.fails(epoch) else None


class Lazy(Habit):
    """A validator that votes and reports half of the time: `REST_ROUNDS` rounds yes, as many not,
    and in each epoch chance decides which come first.

    A block that it does not look at in time it does not vote for; it fetches it later. (A vote
    that it had signed and kept to itself would come out with its next own block.)
    """

    listens = speaks = True

    def __init__(self, operator: Operator, pauses: Window = NEVER) -> None:
        super().__init__(operator)
        self._pauses = pauses
        self._rests_first = self._rests = False

    def begin(self, epoch: int, randomness: random.Random) -> None:
        super().begin(epoch, randomness)
        self._rests_first = randomness.random() < 0.5

    def fails(self, epoch: int) -> bool:
        return epoch not in self._pauses

    def hears(self, kind: int, payload: bytes, setting: Setting) -> bool:
        if kind != Kind.PROPOSAL:
            return True
        block = decode_block(payload, setting.committee.network)
        first = block.round // REST_ROUNDS % 2 == 0
        self._rests = first == self._rests_first and self.fails(block.epoch)
        return not self._rests

    def says(self, kind: int, payload: bytes, _setting: Setting) -> list[Message]:
        return [] if kind == Kind.LINK and self._rests else [(kind, payload)]


class Late(Habit):
    """A validator whose messages all arrive far too late, in the epochs of `acts`."""

    def __init__(self, operator: Operator, acts: Window) -> None:
        super().__init__(operator)
        self._acts = acts

    def fails(self, epoch: int) -> bool:
        return epoch in self._acts

    def delay_blocks(self) -> int:
        return LATE_ROUNDS if self.fails(self.epoch) else 0

    def wishes(self, _epoch: int, seen: RegistrationView | None, _network: bytes) -> list[Action]:
        return ask_release(seen)


class Censoring(Habit):
    """A validator that leaves the report links of all but `friends` out of its blocks, and their
    late votes as far as no certificate shows them.

    A leader's block holds what its replica knows. So the censor keeps links and votes of others
    from its replica; it does not need to forge anything. Certificates it gets from those who make
    them, as every leader does who lacks votes.
    """

    listens = True

    def __init__(self, operator: Operator, friends: Sequence[bytes]) -> None:
        super().__init__(operator)
        self._friends = frozenset((operator.address, *friends))

    def timing(self, usual: Timing) -> Timing:
        """The certificate comes when its block is overdue, so it must not wait any longer."""
        return replace(usual, idle_interval_ms=0)

    def hears(self, kind: int, _payload: bytes, setting: Setting) -> bool:
        return kind not in (Kind.LINK, Kind.VOTE) or setting.speaker in self._friends


class Stopping(Habit):
    """A validator that is stopped in the epochs of `down`, and then asks to be released."""

    def __init__(self, operator: Operator, down: Window) -> None:
        super().__init__(operator)
        self._down = down

    def runs(self, epoch: int) -> bool:
        return epoch not in self._down

    def wishes(self, epoch: int, seen: RegistrationView | None, _network: bytes) -> list[Action]:
        return ask_release(seen) if self.runs(epoch) else []


class Shirking(Habit):
    """A validator that in the epochs of `acts` neither reports nor proposes, nor helps a round to
    its end, and votes just enough not to be jailed; from `silent_from` on it does not vote at all.
    Later it repents."""

    speaks = True

    def __init__(self, operator: Operator, acts: Window, silent_from: int) -> None:
        super().__init__(operator)
        self.acts = acts
        self.silent_from = silent_from

    def fails(self, epoch: int) -> bool:
        return epoch in self.acts

    def says(self, kind: int, payload: bytes, setting: Setting) -> list[Message]:
        epoch = setting.committee.epoch
        if not self.fails(epoch) or kind not in (*_OWN_WORK, *_CERTIFICATE_KINDS):
            return [(kind, payload)]
        if kind == Kind.PROPOSAL:
            block = decode_block(payload, setting.committee.network)
            return [] if block.author == setting.place else [(kind, payload)]
        if kind != Kind.VOTE or epoch >= self.silent_from:
            return []
        vote = codec.decode(Vote, payload, bytes_max=VOTE_BYTES_MAX)
        return [(kind, payload)] if vote.round <= VOTED_ROUNDS else []

    def wishes(self, epoch: int, seen: RegistrationView | None, _network: bytes) -> list[Action]:
        return ask_release(seen) if epoch >= self.acts.end else []


class Equivocating(Habit):
    """A validator that signs a second vote in one round of epoch `at`, and shows both to everybody.
    When its time in jail is over it wants to come back, and is diligent."""

    speaks = True

    def __init__(self, operator: Operator, at: int) -> None:
        super().__init__(operator)
        self._at = at
        self.contradicted = 0
        """The round in which it did."""

    def says(self, kind: int, payload: bytes, setting: Setting) -> list[Message]:
        if kind != Kind.VOTE or setting.committee.epoch != self._at:
            return [(kind, payload)]
        vote = codec.decode(Vote, payload, bytes_max=VOTE_BYTES_MAX)
        if self.contradicted not in (0, vote.round):
            return [(kind, payload)]
        self.contradicted = vote.round
        network, other = setting.committee.network, cid_of(payload)
        second = sign_vote(self.operator.signer, network, vote.epoch, vote.round, other, vote.voter)
        return [(kind, payload), (kind, codec.encode(second))]

    def wishes(self, epoch: int, seen: RegistrationView | None, _network: bytes) -> list[Action]:
        return ask_release(seen) if epoch > self._at else []


class Joining(Habit):
    """A diligent validator that registers as epoch `at` begins; its node starts just before."""

    def __init__(self, operator: Operator, at: int) -> None:
        super().__init__(operator)
        self._at = at

    def runs(self, epoch: int) -> bool:
        return epoch >= self._at - 1

    def wishes(self, epoch: int, seen: RegistrationView | None, network: bytes) -> list[Action]:
        return [self.operator.join(network)] if epoch == self._at and seen is None else []


class Leaving(Habit):
    """A validator that gives notice as epoch `at` begins, and runs while it may be in a set."""

    STAYS_EPOCHS = 5

    def __init__(self, operator: Operator, at: int) -> None:
        super().__init__(operator)
        self._at = at

    def runs(self, epoch: int) -> bool:
        return epoch < self._at + self.STAYS_EPOCHS

    def wishes(self, epoch: int, _seen: RegistrationView | None, _network: bytes) -> list[Action]:
        return [Leave()] if epoch == self._at else []


class Registered(Joining):
    """A validator that is only registered: nobody ever runs its node."""

    def runs(self, _epoch: int) -> bool:
        return False


def ask_release(seen: RegistrationView | None) -> list[Action]:
    """The request of somebody who sits in jail and has not asked."""
    wanted = seen is not None and seen.jailed and not seen.unjail and not seen.leaving
    return [Unjail()] if wanted else []
