"""A message of a private room, as nodes see it: bytes that mean nothing to them.

    wire = sign_sealed(room_key, network, payload, time_ms)     # 0.13 s, for the stamp
    admitted = admit_sealed(wire, network)

A private room is an Ed25519 key. Anyone with its seed can write there: nodes know no members, and
a room needs no registration. Nobody answers for what is written, so each message carries a stamp.
What payloads hold is the matter of `chat.private`.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

import msgspec

from outcry.chat._block import read_wire, unwrap, wrap
from outcry.chat.faults import BadSignature, BadStamp, MalformedMessage, WrongNetwork
from outcry.chat.stamps import find_stamp, go_on, is_stamped
from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import cid_of

PAYLOAD_SIZES: Final = (512, 1_024, 2_048, 3_072)  # bytes; others: MalformedMessage
SEALED_BYTES_MAX: Final = 4_096  # longer records: MessageTooLong; the largest has 3,238
LANES: Final = tuple(f"~{number:x}" for number in range(16))
"""Under these names nodes keep all private rooms together, each lane like one public room."""
_DOMAIN: Final = "outcry/sealed/1"
_STAMPED: Final = "outcry/sealed-stamp/1"


class Sealed(Record, tag=2):
    """A message whose `payload` only members can read: `time_ms` is the author's clock (Unix).

    From `until_ms` on, if it is not 0, every honest node has deleted it. The stamp is over all
    fields before it, the signature is Ed25519 by `room` over all other fields.
    """

    network: Bytes32
    room: Bytes32
    time_ms: Unsigned
    until_ms: Unsigned
    payload: bytes
    stamp: Unsigned
    signature: Bytes64


@dataclass(frozen=True, slots=True)
class AdmittedSealed:
    """A sealed message whose form, signature and stamp are right; `block` is its DAG-CBOR."""

    cid: bytes
    sealed: Sealed
    block: bytes


def lane_of(room: bytes) -> str:
    """The lane in which nodes keep a room."""
    return LANES[room[0] >> 4]


def sign_sealed(
    room: ed25519.SigningKey,
    network: bytes,
    payload: bytes,
    time_ms: int,
    until_ms: int = 0,
    pause: Callable[[], None] = go_on,
) -> bytes:
    """The wire bytes of a sealed message; call it from a worker thread, as `find_stamp`.

    Errors: `MalformedMessage`: what every node would refuse; and what `pause` raises.
    """
    sealed = Sealed(network, room.public, time_ms, until_ms, payload, 0, bytes(64))
    _check_form(sealed)
    stamp = find_stamp(_stamped(sealed), pause)
    sealed = msgspec.structs.replace(sealed, stamp=stamp)
    signature = room.sign(_signed(sealed))
    return codec.encode(msgspec.structs.replace(sealed, signature=signature))


def admit_sealed(wire: bytes, network: bytes) -> AdmittedSealed:
    """Decode a sealed message and check all that its bytes alone decide, what is cheap first.

    Errors: `MessageTooLong`, `MalformedMessage`, `WrongNetwork`, `BadSignature`, `BadStamp`.
    """
    sealed = read_wire(Sealed, wire, SEALED_BYTES_MAX)
    if sealed.network != network:
        raise WrongNetwork(sealed.network, network)
    _check_form(sealed)
    if not ed25519.verify(sealed.room, _signed(sealed), sealed.signature):
        raise BadSignature("the room's key did not sign it")
    if not is_stamped(_stamped(sealed), sealed.stamp):
        raise BadStamp("its stamp does not prove the work that a message costs")
    block = block_of_sealed(wire)
    return AdmittedSealed(cid_of(block), sealed, block)


def block_of_sealed(wire: bytes) -> bytes:
    """The block of a sealed message with these wire bytes: like a public one, without links."""
    return wrap(_DOMAIN, (), wire)


def sealed_of(block: bytes) -> Sealed:
    """What is in a block that was admitted once; neither signature nor stamp are checked again.

    Errors: `MalformedMessage`.
    """
    wire = unwrap(_DOMAIN, block)
    sealed = read_wire(Sealed, wire, SEALED_BYTES_MAX)
    if block_of_sealed(wire) != block:
        raise MalformedMessage(f"it is not a block of {_DOMAIN}")
    return sealed


def _check_form(sealed: Sealed) -> None:
    if len(sealed.payload) not in PAYLOAD_SIZES:
        raise MalformedMessage(
            f"its payload has {len(sealed.payload)} bytes, which is none of the common sizes"
        )
    if 0 < sealed.until_ms <= sealed.time_ms:
        raise MalformedMessage("it would be deleted before it was written")


def _stamped(sealed: Sealed) -> bytes:
    unstamped = msgspec.structs.replace(sealed, stamp=0, signature=bytes(64))
    return digest(_STAMPED, sealed.network, codec.encode(unstamped))


def _signed(sealed: Sealed) -> bytes:
    unsigned = msgspec.structs.replace(sealed, signature=bytes(64))
    return digest(_DOMAIN, sealed.network, codec.encode(unsigned))
