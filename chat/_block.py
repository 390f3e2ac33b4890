"""The DAG-CBOR block around a message: an array of domain, links, and the bytes that were signed.

    block = wrap("outcry/chat/2", heads, wire)
    wire = unwrap("outcry/chat/2", block)
    message = read_wire(Message, wire, WIRE_BYTES_MAX)

Written and read by its layout: `primitives.ipfs.dagcbor`, with which tests compare it, takes ten
times as long, and a message is wrapped several times on its way.
"""

from collections.abc import Sequence
from typing import Final, TypeVar

from outcry.chat.faults import MalformedMessage, MessageTooLong
from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized, Record
from outcry.primitives.ipfs.cid import CID_BYTES

R = TypeVar("R", bound=Record)

_LINK: Final = b"\xd8\x2a\x58" + bytes([CID_BYTES + 1, 0])  # tag 42, a length, the multibase
_LINK_BYTES: Final = len(_LINK) + CID_BYTES


def wrap(domain: str, heads: Sequence[bytes], wire: bytes) -> bytes:
    """The block of up to 65,535 `wire` bytes, with links to fewer than 24 `heads`."""
    size = len(wire)
    length = b"\x59" + size.to_bytes(2, "big") if size > 0xFF else bytes([0x58, size])
    links = [part for head in heads for part in (_LINK, head)]
    return b"".join((_begin(domain), bytes([0x80 + len(heads)]), *links, length, wire))


def unwrap(domain: str, block: bytes) -> bytes:
    """The wire bytes in a block that `wrap` made; of any other one whatever stands there."""
    start = len(_begin(domain))
    heads = int.from_bytes(block[start : start + 1], "big") & 0x1F
    length = start + 1 + heads * _LINK_BYTES
    return block[length + (2 if block[length : length + 1] == b"\x58" else 3) :]


def read_wire(shape: type[R], wire: bytes, bytes_max: int) -> R:
    """The record in wire bytes; its signature is not checked.

    Errors: `MessageTooLong`, `MalformedMessage`.
    """
    try:
        return codec.decode(shape, wire, bytes_max=bytes_max)
    except Oversized:
        raise MessageTooLong(len(wire), bytes_max) from None
    except Malformed as fault:
        raise MalformedMessage(fault.sentence) from None


def _begin(domain: str) -> bytes:
    """An array of three, and a text of fewer than 24 signs."""
    return bytes([0x83, 0x60 + len(domain)]) + domain.encode()
