"""The replica's outputs and inputs: effects for its caller to carry out, and events.

The caller carries out effects in order. Everything in `Persist` must be durable before any
later effect of the same list is carried out; a caller may gather several lists into one flush.
"""

from dataclasses import dataclass
from enum import IntEnum
from functools import cached_property

from outcry.consensus.block import Block
from outcry.consensus.certificate import QuorumCertificate
from outcry.consensus.checkpoint import CheckpointCertificate
from outcry.consensus.evidence import Evidence
from outcry.consensus.marks import Mark, Marks
from outcry.consensus.position import ReplicaPosition
from outcry.consensus.sequencer import Circle
from outcry.primitives import codec
from outcry.primitives.validator_set import ValidatorSet


class Kind(IntEnum):
    """The kinds of message between validators; numbers from 16 belong to other packages."""

    PROPOSAL = 1
    VOTE = 2
    TIMEOUT = 3
    TIMEOUT_CERTIFICATE = 4
    LINK = 5
    CHECKPOINT = 6
    LINKS_WANTED = 7
    HANDOVER = 8
    CERTIFICATE = 9
    SET_VOTE = 10
    WAKE = 11


@dataclass(frozen=True, slots=True)
class Entry:
    """One journal entry. A kind in `ONCE_KINDS` never gets a second value for one key."""

    kind: str
    key: bytes
    value: bytes


ONCE_KINDS = frozenset({"vote", "timeout", "proposal", "report", "checkpoint", "set"})
EPOCH_KIND = "epoch"
HANDOVER_KIND = "handover"
CERTIFIED_KIND = "certified"
RESUME_KINDS = (
    "safety",
    "block",
    "proposal",
    "report",
    "checkpoint",
    HANDOVER_KIND,
    EPOCH_KIND,
    CERTIFIED_KIND,
)
"""Kinds of journal entries that `Replica.resume` wants to see."""


def certified_entry(qc: QuorumCertificate) -> Entry:
    """The journal's entry for the highest certificate, if no vote or timeout makes it durable."""
    return Entry(CERTIFIED_KIND, b"", codec.encode(qc))


def handover_entry(begins: int, proof: bytes) -> Entry:
    """The journal's entry for the handover or restart with which epoch `begins` starts."""
    return Entry(HANDOVER_KIND, (begins - 1).to_bytes(8, "big"), proof)


@dataclass(frozen=True, slots=True)
class Persist:
    entries: tuple[Entry, ...]


@dataclass(frozen=True, slots=True)
class Broadcast:
    """The effect that sends a message to every other validator."""

    kind: Kind
    payload: bytes


@dataclass(frozen=True, slots=True)
class Send:
    to: int
    kind: Kind
    payload: bytes


@dataclass(frozen=True)
class Finalized:
    """A notice that `block` is final, and makes the envelopes of `circles` executable, in order.

    Inside a circle the order is open until its envelopes are: see `consensus.final_order`.
    About once a minute, `position` is the replica's position before this block.
    """

    block: Block
    circles: tuple[Circle, ...]
    position: ReplicaPosition | None = None

    @cached_property
    def batch(self) -> tuple[bytes, ...]:
        """The ids of all of them."""
        return tuple([name for circle in self.circles for name in circle.names])

    @property
    def openers(self) -> dict[bytes, int]:
        """The validators that can help to open each envelope, as bit masks by place."""
        masks = [mask for circle in self.circles for mask in circle.openers]
        return dict(zip(self.batch, masks, strict=True))


@dataclass(frozen=True, slots=True)
class FetchEnvelopes:
    """A request for envelopes needed before a vote; each of `reporters` claims to have them."""

    ids: tuple[bytes, ...]
    reporters: tuple[int, ...]


@dataclass(frozen=True, slots=True)
class FetchChain:
    """A request for missing blocks above `height`; `peer` knows a certified chain beyond it."""

    peer: int
    height: int


@dataclass(frozen=True, slots=True)
class CheckpointReached:
    certificate: CheckpointCertificate


@dataclass(frozen=True, slots=True)
class EpochStarted:
    """A notice that `epoch` began above `height`, with validator `set` (None: it never changes)."""

    epoch: int
    height: int
    set: ValidatorSet | None


@dataclass(frozen=True, slots=True)
class WatchBegan:
    """A notice that the journal lacks `mark`, which another validator has heard: nothing is signed
    until an epoch begins, also after a further start."""

    mark: Mark


@dataclass(frozen=True, slots=True)
class WatchEnded:
    """A notice that no other process signs with this validator's key, so it signs again."""


@dataclass(frozen=True, slots=True)
class DoubleSeen:
    """A notice that another process signs with this validator's key; this one must stop (E352)."""

    evidence: Evidence


Effect = (
    Persist
    | Broadcast
    | Send
    | Finalized
    | FetchEnvelopes
    | FetchChain
    | CheckpointReached
    | EpochStarted
    | WatchBegan
    | WatchEnded
    | DoubleSeen
)


@dataclass(frozen=True, slots=True)
class Received:
    """A message from validator `sender`, whose identity the network layer has checked."""

    kind: int
    payload: bytes
    sender: int


@dataclass(frozen=True, slots=True)
class EnvelopesSeen:
    """Envelopes that came to hand, in the order in which this node first saw them.

    `shut` are those among them that this validator could not help to open. Those in `later` are not
    to be reported yet; they come once more when they are.
    """

    ids: tuple[bytes, ...]
    shut: tuple[bytes, ...] = ()
    later: frozenset[bytes] = frozenset()


@dataclass(frozen=True, slots=True)
class Observed:
    """This validator's observation of the EVM chain, to go into its next report link."""

    observation: bytes


@dataclass(frozen=True, slots=True)
class Answered:
    """This validator's answer to a storage challenge of `epoch`, to go into a report link."""

    epoch: int
    answer: bytes


@dataclass(frozen=True, slots=True)
class Announced:
    """This validator's announcement in `epoch` of the versions it knows, for one report link."""

    epoch: int
    announcement: bytes


@dataclass(frozen=True, slots=True)
class Priced:
    """This validator's newest `PriceReport`, or nothing if that is empty. It replaces the one
    before, and rides in a report link that is made anyway, up to `until_ms`."""

    report: bytes
    until_ms: int


@dataclass(frozen=True, slots=True)
class ChainArrived:
    """The answer to `FetchChain`: blocks in ascending order, and a certificate for the last.

    `more` says that the peer has further ones.
    """

    blocks: tuple[bytes, ...]
    high_qc: QuorumCertificate
    more: bool = False


@dataclass(frozen=True, slots=True)
class Executed:
    """The event that the batch at `height` was executed; if `checkpoint`, sign the root.

    Up to block time `due_ms` execution needs no further block; None if its protocol has no rests.
    `is_awaited` means that envelopes wait for a checkpoint at this height or a later one.
    """

    height: int
    root: bytes
    checkpoint: bool
    due_ms: int | None = None
    is_awaited: bool = False


@dataclass(frozen=True, slots=True)
class BlocksWanted:
    """The event that somebody waits for the next blocks, even if they are empty."""


@dataclass(frozen=True, slots=True)
class SetComputed:
    """The next epoch's validator set, `wire`, as executing this epoch's first block gave it."""

    wire: bytes


@dataclass(frozen=True, slots=True)
class SeedDealt:
    """This validator's part in the randomness of an epoch to come, sealed to those of `epoch`."""

    epoch: int
    seed: bytes


@dataclass(frozen=True, slots=True)
class SharesCounted:
    """The validators, as bit masks by place, that sent their decryption shares for a batch of
    `epoch` in time, and those that withheld them."""

    epoch: int
    gave: int
    withheld: int


@dataclass(frozen=True, slots=True)
class LinkUp:
    """The event that a connection to a validator came up; what was sent before may be lost."""

    validator: int


@dataclass(frozen=True, slots=True)
class MarksArrived:
    """This validator's high-water marks as the others have heard them, by their places in `epoch`;
    None of one whose release cannot tell. The vault has the blocks up to `anchored_height`, which
    is None while that is not known."""

    answers: tuple[tuple[int, Marks | None], ...]
    epoch: int
    anchored_height: int | None = 0


@dataclass(frozen=True, slots=True)
class Tick:
    """The event that time has passed, and nothing else has happened."""


Event = (
    Received
    | EnvelopesSeen
    | Observed
    | Answered
    | Announced
    | Priced
    | ChainArrived
    | Executed
    | BlocksWanted
    | SetComputed
    | SeedDealt
    | SharesCounted
    | LinkUp
    | MarksArrived
    | Tick
)
