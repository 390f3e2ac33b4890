"""Byte buffers that may be too long for memory, and a list that lives in them.

    entries = BytesList(new_buffer(), new_buffer())
    entries.append(wire)
    entries[7], entries[2_000:4_000]

`new_buffer` is `bytearray`, except in a node, which passes `storage.file_buffer.FileBuffer`.
"""

import struct
from abc import abstractmethod
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from operator import eq
from typing import Final, Protocol, TypeAlias, overload

_BATCH_ITEMS: Final = 2_000  # that iteration reads at once
_END: Final = struct.Struct(">Q")


class Buffer(Protocol):
    """The part of `bytearray` that a file can do too. An assignment overwrites or appends."""

    def __len__(self) -> int: ...

    def __getitem__(self, span: slice, /) -> bytearray: ...

    def __setitem__(self, span: slice, data: bytes, /) -> None: ...

    def extend(self, data: bytes, /) -> None:
        """Append bytes."""


NewBuffer: TypeAlias = Callable[[], Buffer]


def pieces(buffer: Buffer, size: int) -> Iterator[bytes]:
    """The content of a buffer, `size` bytes at a time."""
    return (bytes(buffer[at : at + size]) for at in range(0, len(buffer), size))


class LazyList(Sequence[bytes]):
    """A sequence that reads its items on demand. Its slices are lists."""

    @abstractmethod
    def _read(self, start: int, stop: int) -> list[bytes]:
        """The items of a range that exists and is not empty."""

    @overload
    def __getitem__(self, index: int) -> bytes: ...

    @overload
    def __getitem__(self, index: slice) -> list[bytes]: ...

    def __getitem__(self, index: int | slice) -> bytes | list[bytes]:
        found = range(len(self))[index]
        if isinstance(found, int):
            return self._read(found, found + 1)[0]
        if found and found.step == 1:
            return self._read(found.start, found.stop)
        return [self[number] for number in found]

    def __iter__(self) -> Iterator[bytes]:
        for start in range(0, len(self), _BATCH_ITEMS):
            yield from self[start : start + _BATCH_ITEMS]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and len(self) == len(other) and all(map(eq, self, other))

    __hash__ = None  # type: ignore[assignment]  # like a list


class BytesList(LazyList):
    """An append-only list: `data` has its items in a row, `ends` the offset behind each."""

    def __init__(self, data: Buffer, ends: Buffer) -> None:
        self.data, self.ends = data, ends

    def __len__(self) -> int:
        return len(self.ends) // _END.size

    def append(self, item: bytes) -> None:
        """Add an item behind all others."""
        self.data.extend(item)
        self.ends.extend(_END.pack(len(self.data)))

    def _read(self, start: int, stop: int) -> list[bytes]:
        packed = self.ends[max(start - 1, 0) * _END.size : stop * _END.size]
        bounds = ([] if start else [0]) + [end for (end,) in _END.iter_unpack(packed)]
        first, data = bounds[0], bytes(self.data[bounds[0] : bounds[-1]])
        return [data[begin - first : end - first] for begin, end in pairwise(bounds)]
