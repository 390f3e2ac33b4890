"""The canonical codec: msgpack arrays of known shape, one encoding per value.

    class Vote(Record):
        epoch: int
        block: bytes

    data = codec.encode(Vote(1, block))
    vote = codec.decode(Vote, data, bytes_max=VOTE_BYTES_MAX)

A record is a frozen, array-like msgspec struct that refuses unknown fields. msgpack decoders
accept integers and lengths in longer forms than needed, so whatever is decoded is encoded
again and must give the same bytes: two different byte strings never mean the same record.

RemoteFault
  Malformed   E001  the data does not have the fields, types or encoding of the record
  Oversized   E002  the data is longer than a record of this kind may be
"""

from collections.abc import Callable
from typing import Annotated, Any, ClassVar, TypeVar, dataclass_transform

import msgspec

from outcry.primitives.faults import RemoteFault

AMOUNT_MAX = 2**63 - 1  # larger integers are refused: E001

Unsigned = Annotated[int, msgspec.Meta(ge=0, le=AMOUNT_MAX)]
Bytes20 = Annotated[bytes, msgspec.Meta(min_length=20, max_length=20)]
Bytes32 = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
Bytes64 = Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)]
Bytes65 = Annotated[bytes, msgspec.Meta(min_length=65, max_length=65)]

T = TypeVar("T")


@dataclass_transform(frozen_default=True)
class Record(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Base of everything that is signed, hashed or sent.

    `later` counts its last fields that came after the first release; see `primitives.later_fields`.
    """

    later: ClassVar[int] = 0


class Malformed(RemoteFault, code="E001"):
    """The fields, types or encoding of a record are wrong."""

    advice = "correct what the message names: see docs/internals/formats.md"


class Oversized(RemoteFault, code="E002"):
    """The data exceeds the maximum size for this kind of record."""

    advice = "send less at once, or shorten the texts"

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(f"these are {size} bytes, and at most {size_max} are accepted")


UNDECODABLE = (msgspec.DecodeError, UnicodeDecodeError, RecursionError)
"""The errors of msgspec for bytes of another shape, JSON or msgpack. It raises the last one for
data that is nested a thousand levels deep."""

encode: Callable[[Any], bytes] = msgspec.msgpack.Encoder().encode
"""The canonical bytes of a record, or of a list or tuple of records, integers and bytes."""


def decode(shape: type[T], data: bytes, *, bytes_max: int) -> T:
    """The value of type `shape` whose canonical bytes are exactly `data`.

    Errors: `Oversized` beyond `bytes_max` bytes, `Malformed` for everything else.
    """
    if len(data) > bytes_max:
        raise Oversized(len(data), bytes_max)
    try:
        value = _decoder(shape).decode(data)
    except UNDECODABLE as error:
        from outcry.primitives.text.mismatch import complaint  # only a refusal needs it

        raise Malformed(f"not a {_name(shape)}: {complaint(error)}") from None
    if encode(value) != data:
        raise Malformed(f"not the canonical encoding of a {_name(shape)}")
    return value


def has_fields_of(shape: type[Record], data: bytes) -> bool:
    """Whether encoded data has as many fields as a record without a tag, which has at most 15."""
    return data[:1] == bytes([0x90 + len(shape.__struct_fields__)])


_decoders: dict[Any, msgspec.msgpack.Decoder[Any]] = {}  # one per message type of the program
# The same by the identity of each key above: to hash a union takes longer than to decode it.
_decoders_by_id: dict[int, msgspec.msgpack.Decoder[Any]] = {}


def _decoder(shape: type[T]) -> msgspec.msgpack.Decoder[T]:
    decoder = _decoders_by_id.get(id(shape)) or _decoders.get(shape)
    if decoder is None:
        decoder = msgspec.msgpack.Decoder(shape)  # it keeps `shape` alive
        _decoders[shape] = _decoders_by_id[id(shape)] = decoder
    return decoder


def _name(shape: Any) -> str:
    return getattr(getattr(shape, "__origin__", shape), "__name__", "message of a known kind")
