"""Attachments: the parts of a stored state that are too long for memory.

    data = b"".join(attach({"notes.entries": buffer}, records))
    found, records = detach(BytesIO(data), new_buffer)

They precede the records (`primitives.sections`). Each has a byte that msgpack never uses, the
lengths of its name and of its content, and then these two.
"""

import struct
from collections.abc import Iterator, Mapping
from typing import BinaryIO, Final

from outcry.primitives.runtime.buffers import Buffer, NewBuffer, pieces
from outcry.primitives.sections import Unreadable

_MARK: Final = b"\xc1"
_LENGTHS: Final = struct.Struct(">BQ")
_PIECE_BYTES: Final = 262_144


def attach(attachments: Mapping[str, Buffer], records: bytes) -> Iterator[bytes]:
    """A whole state, piece by piece."""
    for name, content in attachments.items():
        yield _MARK + _LENGTHS.pack(len(name), len(content)) + name.encode("ascii")
        yield from pieces(content, _PIECE_BYTES)
    yield records


def detach(state: BinaryIO, new_buffer: NewBuffer) -> tuple[dict[str, Buffer], bytes]:
    """Split a state into its attachments and its records. Errors: `Unreadable`."""
    found: dict[str, Buffer] = {}
    while (first := state.read(1)) == _MARK:
        name_bytes, size = _LENGTHS.unpack(_take(state, _LENGTHS.size))
        content = found[_take(state, name_bytes).decode("ascii", "replace")] = new_buffer()
        while left := size - len(content):
            content.extend(_take(state, min(left, _PIECE_BYTES)))
    return found, first + state.read()


def _take(state: BinaryIO, size: int) -> bytes:
    if len(data := state.read(size)) < size:
        raise Unreadable("it ends within an attachment")
    return data
