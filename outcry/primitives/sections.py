"""State as records: one for each part that has any, under a name and a version that stay.

    NAMES = Form("names", 1, NamesRecord)
    data = write([NAMES.pack(record), ...])
    record = NAMES.unpack(read(data))               # also what an older version has written

A record says what is remembered, not how today's classes are cut: so these may move, split and
change, and the bytes stay. Where the record itself has to change, its form gets the next version
and a function that makes the new one of the old.

Sums over time have no upper bound, and msgpack has no integer beyond 64 bits. Such an integer is
written as an extension, so a field of type `int` can hold any.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, Generic, TypeVar

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Record

DOMAIN: Final = "outcry/state/2"

_BEGINNING: Final = b"\x92" + codec.encode(DOMAIN)  # an array of two, the first of which it is
_LARGE_INTEGER: Final = 1  # the type of its extension: big-endian, in two's complement
_INTEGERS: Final = range(-(2**63), 2**64)  # that msgpack has

T = TypeVar("T")


class Unreadable(ValueError):
    """Raised when bytes are no state that this program can read; the text says why."""


class Section(Record):
    """A section of stored state: one part's record as bytes."""

    name: str
    version: int
    data: bytes


@dataclass(frozen=True)
class Form(Generic[T]):
    """The current storage format of a part's record.

    For each earlier version, `older` makes the record from all sections of that state. So a part
    can take over what other parts have stored.
    """

    name: str
    version: int
    record: type[T]
    older: Mapping[int, Callable[[Mapping[str, Section]], T]] = field(default_factory=dict)

    def pack(self, record: T) -> Section:
        return Section(self.name, self.version, encode(record))

    def unpack(self, sections: Mapping[str, Section]) -> T | None:
        """The record among these, None where there is none: the part came later than they.

        Errors: `Unreadable`.
        """
        found = sections.get(self.name)
        if found is None:
            return None
        try:
            if found.version == self.version:
                return decode(found.data, self.record)
            if found.version in self.older:
                return self.older[found.version](sections)
        except codec.UNDECODABLE as error:
            raise Unreadable(f"{self.name} is damaged: {error}") from None
        raise Unreadable(
            f"{self.name} is of version {found.version}, and this program knows up to "
            f"{self.version}; install a newer one"
        )


def joined(record: type[T], *names: str) -> Callable[[Mapping[str, Section]], T]:
    """The conversion for a record that has the fields of these earlier sections, in this order."""

    def convert(sections: Mapping[str, Section]) -> T:
        parts = (decode(sections[name].data, list[msgspec.Raw]) for name in names)
        return decode(codec.encode([one for part in parts for one in part]), record)

    return convert


def encode(record: object) -> bytes:
    """The bytes of a record, which may have large integers."""
    try:
        return codec.encode(record)
    except OverflowError:
        return codec.encode(_extended(msgspec.to_builtins(record, builtin_types=[bytes])))


def _extended(value: Any) -> Any:
    """A value of built-in types, with an extension for each integer that needs one."""
    if isinstance(value, list | tuple):
        return [_extended(item) for item in value]
    if isinstance(value, dict):
        return {key: _extended(item) for key, item in value.items()}
    if type(value) is not int or value in _INTEGERS:
        return value
    data = value.to_bytes(value.bit_length() // 8 + 1, "big", signed=True)
    return msgspec.msgpack.Ext(_LARGE_INTEGER, data)


def decode(data: bytes | msgspec.Raw, record: type[T]) -> T:
    """A record, with or without large integers. Errors: those of `codec.UNDECODABLE`."""
    try:
        return msgspec.msgpack.decode(data, type=record)
    except msgspec.ValidationError:
        value = msgspec.msgpack.decode(data, ext_hook=_large_integer)
        return msgspec.convert(value, record, builtin_types=[bytes])


def _large_integer(code: int, data: memoryview) -> int:
    if code != _LARGE_INTEGER:
        raise msgspec.DecodeError(f"there is no extension of type {code}")
    return int.from_bytes(data, "big", signed=True)


def write(sections: Iterable[Section]) -> bytes:
    """The same parts give the same bytes."""
    return codec.encode([DOMAIN, list(sections)])


def is_one(data: bytes | memoryview) -> bool:
    """Whether the bytes begin as those that `write` gives."""
    return bytes(data[: len(_BEGINNING)]) == _BEGINNING


def read(data: bytes | memoryview) -> dict[str, Section]:
    """The sections by name. Errors: `Unreadable` for anything else."""
    try:
        domain, found = msgspec.msgpack.decode(data, type=tuple[str, list[Section]])
    except codec.UNDECODABLE as error:
        raise Unreadable(f"no state: {error}") from None
    if domain != DOMAIN:
        raise Unreadable(f"no state of this kind: {domain[:40]!r}")
    return {section.name: section for section in found}
