"""The motions that validators' operators vote on, and their events. See
`exchange.governance.resolutions`."""

from typing import Annotated, ClassVar, Final, Literal, TypeAlias

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.genesis import PoolTerms
from outcry.exchange.types.scopes import Scope
from outcry.exchange.types.successor import MOVED as MOVED
from outcry.exchange.types.successor import URL_CHARS_MAX as URL_CHARS_MAX
from outcry.exchange.types.successor import Moving as Moving
from outcry.exchange.types.successor import NodeUrl as NodeUrl
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned
from outcry.primitives.hashing import digest

MAJORITY_PPM: Final = 800_000  # of the power, as for a version of the protocol
NOTICE_DAYS_MIN: Final = 30  # a move with less is refused with E196, except on a development chain
NOTICE_DAYS_MAX: Final = 3_650  # with more: E101
PAUSE_HOURS_MAX: Final = 72  # a longer pause is refused with E101
PAUSE_NAME_CHARS_MAX: Final = 64  # a longer name is refused with E101

MOTION_KINDS: Final[list[str]] = []
"""The sorted kinds of all motions. Each subclass of `Motion` adds its own when it is defined."""

_MOTION: Final = "outcry/motion/1"


class Motion(Action):
    """An operator's vote for something. It replaces the operator's last vote on its `topic`."""

    scope = Scope.STAKE
    kind: ClassVar[str]
    majority_ppm: ClassVar[int] = MAJORITY_PPM

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        MOTION_KINDS[:] = sorted({*MOTION_KINDS, cls.kind})

    def topic(self) -> str:
        """What it decides. Motions with the same topic are alternatives to each other."""
        return self.kind

    def name(self) -> bytes:
        """32 bytes that are the same for all who vote for the same."""
        return digest(_MOTION, bytes(32), codec.encode(self))

    def text(self) -> str:
        """Its terms for people, with amounts in units; empty if its subject says enough."""
        return ""


class OpenPool(Motion, tag=62):
    """Let the pool of private notes open on these terms, whose keys a ceremony has made."""

    kind = "pool"
    weight = 15
    fits_seal = False

    terms: PoolTerms


class Move(Motion, tag=63):
    """Name the `network` that succeeds this one, its vault and one of its nodes. This one goes on
    for `notice_days` at least."""

    kind = "move"
    weight = 5

    network: Bytes32
    vault: Bytes20
    node: NodeUrl
    notice_days: Annotated[int, msgspec.Meta(ge=0, le=NOTICE_DAYS_MAX)]


class Resume(Motion, tag=79):
    """Let the pauses that began with the block at `height` end when the next epoch begins."""

    kind = "resume"
    weight = 5

    height: Unsigned


class Suspend(Motion, tag=78):
    """Pause the action, market or feature with the name `target`, from the next block until the
    first epoch that begins after `hours`."""

    kind = "pause"
    weight = 100

    part: Literal["action", "market", "feature"]
    target: Annotated[str, msgspec.Meta(max_length=PAUSE_NAME_CHARS_MAX)]
    hours: Annotated[int, msgspec.Meta(ge=1, le=PAUSE_HOURS_MAX)]

    def text(self) -> str:
        return f"{self.part} {self.target} for {self.hours} h"


AnyMotion: TypeAlias = OpenPool | Move | Resume


class Abstain(Action, tag=64):
    """Take back all votes of the operator for what is not resolved yet."""

    scope = Scope.STAKE
    weight = 2


class Voted(AccountEvent, tag=120):
    """An operator is for a `motion`, which so much of the power supports now."""

    kind: str
    motion: Bytes32
    support_ppm: Unsigned
    is_resolved: bool


class Abstained(AccountEvent, tag=121):
    """An operator has withdrawn all its votes."""


class NoVote(ActionFault, code="E195"):
    """Only the operators of the present validators vote."""

    advice = "use the wallet of an operator whose validator is in the set: outcry validator status"


class MotionRefused(ActionFault, code="E196"):
    """The motion could not be carried out, such as a move without 30 days of notice."""

    advice = "correct what the message names: see docs/operations/governance.md"
