"""The actions that a call requests, and every envelope that was signed for them.

Bytes that have left the program may be executed, whatever a node answers. So all envelopes of an
intent have one nonce, and the exchange executes at most one of them. Only an intent that does
nothing but cancel may take another nonce.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import TYPE_CHECKING, Any, Protocol

import trio

from outcry.exchange.envelope import ENVELOPE_BYTES_MAX, Envelope, SealedEnvelope
from outcry.exchange.types.actions import Action
from outcry.primitives import codec

if TYPE_CHECKING:
    from outcry.client.envelopes.delivery import Submission
    from outcry.client.envelopes.proofs import ProvenAccount
    from outcry.client.views import EnvelopeView

SENT_ITEMS_MAX = 4_096  # of a program; an older envelope is only known by its id


class _Submitter(Protocol):
    holder: bytes

    async def submit(self, intent: "Intent") -> "Submission": ...

    async def status_of(self, intent: "Intent") -> "tuple[bytes, EnvelopeView | None]": ...

    async def sign_again(self, intent: "Intent", refused: bytes) -> None: ...


@dataclass(eq=False)
class Intent:
    """The actions of one call, and the envelopes that may have arrived for them.

    nonce        the trading key's, from the first signature on; None if the EVM key signs
    wires        the envelopes by id, oldest first
    current      the id of the envelope whose outcome counts
    on_signed    gets each envelope before it is sent, and can stop that by raising
    is_shown_by  if a node's word for the execution is not enough: what a proof has to show
    outcome      an envelope's id and last status, for which joined calls take turns at `polling`
    """

    by: _Submitter
    actions: Sequence[Action]
    lifetime_blocks: int
    nonce: int | None = None
    wires: dict[bytes, bytes] = field(default_factory=dict)
    current: bytes = b""
    on_signed: Callable[[bytes], None] | None = None
    is_shown_by: "Callable[[ProvenAccount], bool] | None" = None
    outcome: "tuple[bytes, EnvelopeView] | None" = None

    @cached_property  # few intents need their locks
    def signing_again(self) -> trio.Lock:
        return trio.Lock()

    @cached_property
    def polling(self) -> trio.Lock:
        return trio.Lock()


class SentLately:
    """The intents of one wallet's recent envelopes in this process, by their ids."""

    def __init__(self) -> None:
        self._items: dict[bytes, Intent] = {}

    def note(self, intent: Intent, identity: bytes, wire: bytes) -> None:
        """Remember an envelope that is about to be sent, and make it the current one."""
        intent.wires[identity] = wire
        intent.current = identity
        self._items[identity] = intent
        if len(self._items) > SENT_ITEMS_MAX:
            del self._items[next(iter(self._items))]

    def find(self, identity: bytes) -> Intent | None:
        """The intent of an envelope; None if it was sent long ago, or elsewhere."""
        return self._items.get(identity)

    def newest(self, identity: bytes) -> bytes:
        """The envelope that counts in place of this one, or this one itself."""
        intent = self._items.get(identity)
        return identity if intent is None else intent.current

    def last(self) -> bytes | None:
        """The id of the envelope that was signed last."""
        return next(reversed(self._items), None)


def read_envelope(wire: bytes) -> Envelope | SealedEnvelope:
    """Decode an envelope that a trading key has signed. Errors: `Malformed`."""
    either: Any = Envelope | SealedEnvelope
    found: Envelope | SealedEnvelope = codec.decode(either, wire, bytes_max=ENVELOPE_BYTES_MAX)
    return found
