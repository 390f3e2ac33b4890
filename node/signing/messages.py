"""The messages between a node and its remote signer: one request, one response, in turn.

    Look                          -> Standing
    Recall(epoch, heard)          -> Standing
    Sign(domain, body, whole)     -> Signature | Refusal

A node says `Recall` first, so that nothing is signed before the signer knows what others know.
"""

from collections.abc import Mapping
from typing import Annotated

import msgspec

from outcry.consensus import Slot
from outcry.node.signing.faults import SigningRefused
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Bytes64, Record, Unsigned

BODY_BYTES_MAX = 4_096  # of what is signed: registrations are the longest
WHOLE_BYTES_MAX = 104_000  # of what a body names: a report link with all its items
DOMAIN_CHARACTERS_MAX = 64
HEARD_ITEMS_MAX = 16  # the newest of each kind
MESSAGE_BYTES_MAX = 131_072  # larger frames end the connection

KINDS: Mapping[str, str] = {slot.domain: slot.name.lower() for slot in Slot}
"""The kinds of statements that are signed once for each slot, by domain."""

_NUMBER_BYTES = 8

Domain = Annotated[str, msgspec.Meta(max_length=DOMAIN_CHARACTERS_MAX)]
Body = Annotated[bytes, msgspec.Meta(max_length=BODY_BYTES_MAX)]
Whole = Annotated[bytes, msgspec.Meta(max_length=WHOLE_BYTES_MAX)]


class Statement(Record):
    """A statement that a key signs only once per slot; see `primitives.statement`."""

    epoch: Unsigned
    number: Unsigned
    content: bytes

    @property
    def slot(self) -> bytes:
        """Sorts as (epoch, number)."""
        numbers = self.epoch, self.number
        return b"".join(item.to_bytes(_NUMBER_BYTES, "big") for item in numbers)


def statement_in(domain: str, body: bytes) -> Statement:
    """What `body` says. Errors: `SigningRefused`."""
    try:
        return codec.decode(Statement, body, bytes_max=BODY_BYTES_MAX)
    except (codec.Malformed, codec.Oversized) as fault:
        raise SigningRefused(
            f"what it was asked to sign under {domain} is malformed: {fault.sentence}"
        ) from None


class Heard(Record):
    """A statement that a consensus key was heard to sign; its signature proves it."""

    domain: Domain
    body: Body
    signature: Bytes64


class Look(Record, tag=1):
    """A request for the signer's status."""


class Recall(Record, tag=2):
    """A request that tells the signer what its key was `heard` to sign.

    The network is in `epoch`, 0 if the node is not sure yet.
    """

    public: Bytes32
    network: Bytes32
    epoch: Unsigned
    heard: Annotated[list[Heard], msgspec.Meta(max_length=HEARD_ITEMS_MAX)]


class Sign(Record, tag=3):
    """A request to sign `body` under `domain`; it names `whole`, if that is given."""

    domain: Domain
    body: Body
    whole: Whole = b""


class Standing(Record, tag=4):
    """A signer's status: its key, its network, and what it did since it was started.

    See `guard.GuardStatistics`.
    """

    public: Bytes32
    network: Bytes32
    signed: dict[str, int]
    closed: Unsigned
    opens: Unsigned
    waits: bool


class Signature(Record, tag=5):
    """The response to a `Sign` that was granted."""

    signature: Bytes64


class Refusal(Record, tag=6):
    """The response to a request that was refused.

    `code` and `what` are those of the fault. For `whole` and `signature` see
    `primitives.signer.SlotClosed`.
    """

    code: str
    what: str
    whole: Whole = b""
    signature: bytes = b""


Question = Look | Recall | Sign
Answer = Standing | Signature | Refusal


def decode_question(data: bytes) -> Question:
    """Decode a request to the remote signer.

    Errors: `Malformed`, `Oversized`.
    """
    found: Question = codec.decode(Question, data, bytes_max=MESSAGE_BYTES_MAX)  # type: ignore[arg-type]
    return found


def decode_answer(data: bytes) -> Answer:
    """Decode a response from the remote signer.

    Errors: `Malformed`, `Oversized`.
    """
    found: Answer = codec.decode(Answer, data, bytes_max=MESSAGE_BYTES_MAX)  # type: ignore[arg-type]
    return found
