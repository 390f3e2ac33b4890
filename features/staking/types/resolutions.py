"""What the operators of validators can resolve together. See
`features.staking.rules.resolutions`."""

from typing import Annotated, ClassVar, Final, TypeAlias

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.genesis import PoolTerms
from outcry.exchange.types.scopes import Scope
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest

NOTICE_DAYS_MIN: Final = 30  # a move with less is refused with E196, except on a development chain
NOTICE_DAYS_MAX: Final = 3_650  # with more: E101
URL_CHARS_MAX: Final = 200  # a longer address of a node: E101
MOVED: Final = "moved"  # the tag of a `Moving` in the counters of the state root

_MOTION: Final = "outcry/motion/1"

NodeUrl = Annotated[
    str, msgspec.Meta(max_length=URL_CHARS_MAX, pattern=r"^https?://[0-9A-Za-z._:/\[\]-]+\Z")
]


class Motion(Action):
    """An operator's vote for something. It replaces the operator's last vote of its `kind`."""

    scope = Scope.STAKE
    kind: ClassVar[str]

    def name(self) -> bytes:
        """32 bytes that are the same for all who vote for the same."""
        return digest(_MOTION, bytes(32), codec.encode(self))


class OpenPool(Motion, tag=62):
    """Let the pool of private notes open on these terms, whose keys a ceremony has made."""

    kind = "pool"

    terms: PoolTerms


class Move(Motion, tag=63):
    """Name the `network` that succeeds this one, its vault and one of its nodes. This one goes on
    for `notice_days` at least."""

    kind = "move"

    network: Bytes32
    vault: Bytes20
    node: NodeUrl
    notice_days: Annotated[int, msgspec.Meta(ge=0, le=NOTICE_DAYS_MAX)]


class Resume(Motion, tag=79):
    """Let the pauses that began with the block at `height` end when the next epoch begins."""

    kind = "resume"

    height: Unsigned


AnyMotion: TypeAlias = OpenPool | Move | Resume


class Abstain(Action, tag=64):
    """Take back all votes of the operator for what is not resolved yet."""

    scope = Scope.STAKE


class Moving(Record):
    """A move that was resolved. The old network runs until block time `ends_ms` at least."""

    network: Bytes32
    vault: Bytes20
    node: NodeUrl
    ends_ms: Unsigned


class Voted(AccountEvent, tag=120):
    """An operator is for a `motion`, which so much of the power supports now."""

    kind: str
    motion: Bytes32
    support_ppm: Unsigned
    is_resolved: bool


class Abstained(AccountEvent, tag=121):
    """An operator is for nothing any more."""


class NoVote(ActionFault, code="E195"):
    """Only the operators of the present validators vote."""

    advice = "use the wallet of an operator whose validator is in the set: outcry validator status"


class MotionRefused(ActionFault, code="E196"):
    """The motion could not be carried out, such as a move without 30 days of notice."""

    advice = "correct what the message names: see docs/operations/upgrading.md"
