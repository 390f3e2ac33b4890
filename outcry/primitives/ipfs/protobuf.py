"""The part of protobuf that IPFS' formats use: numbers and byte strings, by field number.

Written in the order of the calls, read in the order of the bytes: in DAG-PB the order counts.
"""

from collections.abc import Iterator
from typing import Final

from outcry.primitives.ipfs import varint

_NUMBER: Final = 0
_BYTES: Final = 2


def write_number(field: int, value: int) -> bytes:
    """A field that holds an unsigned number."""
    return varint.encode(field << 3 | _NUMBER) + varint.encode(value)


def write_bytes(field: int, value: bytes) -> bytes:
    """A field that holds bytes, a text or another message."""
    return begin_bytes(field, len(value)) + value


def begin_bytes(field: int, size: int) -> bytes:
    """What comes before the `size` bytes of such a field, for who does not want to copy them."""
    return varint.encode(field << 3 | _BYTES) + varint.encode(size)


def read(data: bytes) -> Iterator[tuple[int, int | bytes]]:
    """The (field, value) pairs of a message, each byte read once.

    Errors: ValueError when the bytes end early, or hold a field of another kind.
    """
    at = 0
    while at < len(data):
        head, at = varint.decode(data, at)
        value, at = varint.decode(data, at)
        if head & 7 == _NUMBER:
            yield head >> 3, value
        elif head & 7 == _BYTES and value <= len(data) - at:
            yield head >> 3, data[at : at + value]
            at += value
        else:
            raise ValueError("a field that ends early, or of another kind")
