"""One signed message of a public room.

    wire = sign_message(key, network, "OUT-USD", account, time_ms, heads, Say("hello"))
    admitted = admit_message(wire, network)

The author signs the room, its own clock, and the `heads`: the CIDs of the newest messages it had
seen, so that everybody can show an answer after its question. Whether the key may speak for the
account is not decided here.

A message travels, and is kept, as its canonical record. The block around it repeats the heads as
links, so that IPFS tools can walk a room; the id of a message is that block's CID, which covers the
signature too.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Annotated, Final

import msgspec

from outcry.chat._block import read_wire, unwrap, wrap
from outcry.chat.bodies import Body, Cid, check_body
from outcry.chat.faults import BadSignature, MalformedMessage, WrongNetwork
from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import DAG_CBOR, cid_of, is_cid

HEADS_ITEMS_MAX: Final = 8  # more heads: MalformedMessage
ROOM_CHARS_MAX: Final = 25  # longer room names: MalformedMessage
WIRE_BYTES_MAX: Final = 4_096  # longer records: MessageTooLong; the largest message has 2,600
_DOMAIN: Final = "outcry/chat/2"

RoomName = Annotated[str, msgspec.Meta(min_length=1, max_length=ROOM_CHARS_MAX)]
Heads = Annotated[list[Cid], msgspec.Meta(max_length=HEADS_ITEMS_MAX)]


class Message(Record, tag=1):
    """A signed message of `account`: `time_ms` is the author's clock (Unix), `heads` ascend.

    From `until_ms` on, if it is not 0, every honest node has deleted it. The signature is Ed25519
    by `key` over all other fields.
    """

    network: Bytes32
    room: RoomName
    account: Bytes20
    key: Bytes32
    time_ms: Unsigned
    until_ms: Unsigned
    heads: Heads
    body: Body
    signature: Bytes64


@dataclass(frozen=True, slots=True)
class AdmittedMessage:
    """A message whose form and signature are right; `block` are its DAG-CBOR bytes."""

    cid: bytes
    message: Message
    block: bytes


def sign_message(
    key: ed25519.SigningKey,
    network: bytes,
    room: str,
    account: bytes,
    time_ms: int,
    heads: Sequence[bytes],
    body: Body,
    *,
    until_ms: int = 0,
) -> bytes:
    """The wire bytes of a message.

    Errors: `MessageTooLong`, `TextRefused`, `MalformedMessage`: what every node would refuse.
    """
    check_body(body)
    unsigned = Message(
        network, room, account, key.public, time_ms, until_ms, sorted(set(heads)), body, bytes(64)
    )
    signed = msgspec.structs.replace(unsigned, signature=key.sign(_signed(unsigned)))
    wire = codec.encode(signed)
    admit_message(wire, network)
    return wire


def admit_message(wire: bytes, network: bytes) -> AdmittedMessage:
    """Decode a message and check all that its bytes alone decide.

    Errors: `MessageTooLong`, `MalformedMessage`, `WrongNetwork`, `TextRefused`, `BadSignature`.
    """
    message = decode_message(wire)
    if message.network != network:
        raise WrongNetwork(message.network, network)
    check_body(message.body)
    _check_heads(message.heads)
    if 0 < message.until_ms <= message.time_ms:
        raise MalformedMessage("it would be deleted before it was written")
    if not ed25519.verify(message.key, _signed(message), message.signature):
        raise BadSignature("the key named in the message did not sign it")
    block = block_of(message, wire)
    return AdmittedMessage(cid_of(block), message, block)


def block_of(message: Message, wire: bytes) -> bytes:
    """The block of a message with these wire bytes: an array of domain, links and wire."""
    return wrap(_DOMAIN, message.heads, wire)


def message_of(block: bytes) -> Message:
    """The message in a block that was admitted once; its signature is not checked again.

    Errors: `MalformedMessage`.
    """
    wire = unwrap(_DOMAIN, block)
    message = decode_message(wire)
    if block_of(message, wire) != block:
        raise MalformedMessage(f"it is not a block of {_DOMAIN}")
    return message


def decode_message(wire: bytes) -> Message:
    """Decode a message without checking its signature.

    Errors: `MessageTooLong`, `MalformedMessage`.
    """
    return read_wire(Message, wire, WIRE_BYTES_MAX)


def _signed(message: Message) -> bytes:
    """What the author signs: all fields but the signature, under the network's domain."""
    unsigned = msgspec.structs.replace(message, signature=bytes(64))
    return digest(_DOMAIN, message.network, codec.encode(unsigned))


def _check_heads(heads: Sequence[bytes]) -> None:
    if not all(is_cid(head) and head[1] == DAG_CBOR for head in heads):
        raise MalformedMessage("a message that it follows is not named by a CID")
    if any(left >= right for left, right in pairwise(heads)):
        raise MalformedMessage("the messages that it follows are not in ascending order")
