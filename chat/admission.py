"""Admission checks for public messages and for the sealed messages of private rooms.

    admitted = admit(wire, network)
    admitted.room, admitted.entry

Rooms treat both alike. A private room is its own author: nobody knows who speaks there.
"""

from dataclasses import dataclass
from typing import Final

from outcry.chat.bodies import Decision, Edit, Passing, Retract
from outcry.chat.entry import Entry, Kind
from outcry.chat.faults import MalformedMessage
from outcry.chat.message import Message, admit_message, block_of, decode_message, message_of
from outcry.chat.sealed import Sealed, admit_sealed, block_of_sealed, lane_of, sealed_of
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of

_SEALED_TAG: Final = b"\x02"  # behind the length of the array; messages have another

Spoken = Message | Sealed


@dataclass(frozen=True, slots=True)
class Admitted:
    """A message that may enter the room called `room`: its form and its signature are valid.

    `block` are the DAG-CBOR bytes of `spoken`.
    """

    room: str
    entry: Entry
    spoken: Spoken
    block: bytes


def admit(wire: bytes, network: bytes) -> Admitted:
    """Decode what somebody sent, and check all that its bytes alone decide.

    Errors: those of `admit_message` and `admit_sealed`.
    """
    if is_sealed(wire):
        found = admit_sealed(wire, network)
        sealed = found.sealed
        times = sealed.time_ms, sealed.until_ms
        entry = Entry(found.cid, sealed.room, sealed.room, *times, [])
        return Admitted(lane_of(sealed.room), entry, sealed, found.block)
    message = admit_message(wire, network)
    return Admitted(
        message.message.room,
        _entry_of(message.cid, message.message),
        message.message,
        message.block,
    )


def is_sealed(wire: bytes) -> bool:
    """Whether bytes would have to be those of a private room."""
    return wire[1:2] == _SEALED_TAG


def cid_of_wire(wire: bytes) -> bytes:
    """The id of what somebody sent, whether it is right or not.

    Errors: `MessageTooLong`, `MalformedMessage`.
    """
    block = block_of_sealed(wire) if is_sealed(wire) else block_of(decode_message(wire), wire)
    return cid_of(block)


def spoken_in(block: bytes) -> Spoken:
    """What is in a block that was admitted once; its signature is not checked again.

    Errors: `MalformedMessage`.
    """
    try:
        return message_of(block)
    except MalformedMessage:
        return sealed_of(block)


def wire_of(spoken: Spoken) -> bytes:
    """The wire bytes that `admit` took."""
    return codec.encode(spoken)


def _entry_of(cid: bytes, message: Message) -> Entry:
    body = message.body
    kind, target = Kind.PLAIN, b""
    if isinstance(body, Decision):
        kind = Kind.DECISION
    elif isinstance(body, Passing):
        kind = Kind.PASSING
    elif isinstance(body, Edit):
        kind, target = Kind.EDIT, body.target
    elif isinstance(body, Retract):
        kind, target = Kind.RETRACT, body.target
    times = message.time_ms, message.until_ms
    return Entry(cid, message.account, message.key, *times, message.heads, kind, target)
