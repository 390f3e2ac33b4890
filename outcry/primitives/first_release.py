"""State as the first release wrote it: a graph of objects, named after classes of that time.

    root = read(data)               # "exchange.exchange.Exchange", and whatever it refers to
    root.height, root.accounts.by_index[0].wallets

Nothing here depends on today's classes: what comes out are `Thing`s with the fields that were
written. `read_first_release` in each package turns them into today's records. Nothing writes this
any more, and networks that stored it last go on from it.

    names   what each kind of object was called, and its fields
    kinds   two bytes for each object: its kind
    chunks  the rows, some thousands in each; there is one for each object, the root's first

A value in a row is an integer, a string, bytes, true, false or none; a float is the number of an
object. All else is a list that begins with an `_As`. Trees over hashes were left out.
"""

from array import array
from collections.abc import Iterator
from enum import IntEnum
from typing import Any, Final

import msgspec

from outcry.primitives import codec

_LISTS: Final = ("builtins.list", "collections.deque")
_SETS: Final = ("builtins.set",)
_DICTS: Final = ("builtins.dict", "collections.defaultdict", "collections.Counter")


class _As(IntEnum):
    """What the list that it begins stands for."""

    TUPLE = 0  # the values that follow
    FROZEN_SET = 1  # likewise
    RECORD = 2  # its class, its canonical bytes
    MEMBER = 3  # of an enumeration: its class, its value
    METHOD = 4  # an object, the method's name
    NAMED = 5  # a class or function: its name
    LARGE = 6  # an integer of more than 64 bits: its bytes, big-endian, signed
    UNSET = 7  # a field that has no value
    ARRAY = 8  # of machine numbers: its type code, its bytes
    VALUE = 9  # an object that is equal to its copies: its kind, its fields


class _Kind(msgspec.Struct, frozen=True, array_like=True):
    name: str
    fields: list[str]


class _Graph(msgspec.Struct, frozen=True, array_like=True):
    names: list[_Kind]
    kinds: bytes
    chunks: list[bytes]


class Unreadable(ValueError):
    """Raised when bytes are not an object graph of the first release."""


class Thing:
    """An object that was stored: what `kind` of object it was, and its fields as attributes.

    Records are the bytes that they were encoded as, enumerations their values.
    """

    def __init__(self, kind: str) -> None:
        self.kind = kind

    def __getattr__(self, name: str) -> Any:
        raise AttributeError(f"a stored {self.kind} has no field {name!r}")


DAMAGED: Final = (  # what comes of names, fields and numbers that do not fit each other
    *codec.UNDECODABLE,
    codec.Malformed,
    LookupError,
    TypeError,
    ValueError,
    AttributeError,
    ArithmeticError,
)


def read(data: bytes | memoryview) -> Any:
    """The root of the graph. Errors: `Unreadable` for anything else."""
    try:
        return _Reader(msgspec.msgpack.decode(data, type=_Graph)).read()
    except DAMAGED as error:
        raise Unreadable(f"{error!r}"[:300]) from None


class _Reader:
    """Makes all objects first, then fills them: any of them may hold any other."""

    def __init__(self, graph: _Graph) -> None:
        self._names = graph.names
        self._kinds = array("H")
        self._kinds.frombytes(graph.kinds)
        self._chunks = graph.chunks
        self._found = [_empty(graph.names[kind].name) for kind in self._kinds]

    def _rows(self) -> Iterator[list[Any]]:
        for chunk in self._chunks:
            yield from msgspec.msgpack.decode(chunk, type=list[list[Any]])

    def read(self) -> Any:
        value, keyed = self._value, []
        for item, kind, row in zip(self._found, self._kinds, self._rows(), strict=True):
            name = self._names[kind].name
            if isinstance(item, list):
                item.extend(map(value, row[1:] if name == "collections.deque" else row))
            elif isinstance(item, dict | set):
                keyed.append((item, row[1:] if name == "collections.defaultdict" else row))
            else:
                self._fill(item, kind, row)
        for item, row in keyed:  # by now what is in them is whole
            values = list(map(value, row))
            if isinstance(item, set):
                item.update(values)
            else:
                item.update(zip(values[::2], values[1::2], strict=True))
        return self._found[0]

    def _fill(self, item: Thing, kind: int, row: list[Any]) -> None:
        for name, field in zip(self._names[kind].fields, row, strict=True):
            if field != [_As.UNSET]:
                setattr(item, name, self._value(field))

    def _value(self, value: Any) -> Any:
        if type(value) is float:
            return self._found[int(value)]
        return self._special(*value) if type(value) is list else value

    def _special(self, kind: int, *arguments: Any) -> Any:
        match kind:
            case _As.TUPLE:
                return tuple(map(self._value, arguments))
            case _As.FROZEN_SET:
                return frozenset(map(self._value, arguments))
            case _As.LARGE:
                return int.from_bytes(arguments[0], "big", signed=True)
            case _As.ARRAY:
                return array(*arguments)
            case _As.RECORD | _As.MEMBER:
                return arguments[1]
            case _As.VALUE:
                item = Thing(self._names[arguments[0]].name)
                self._fill(item, arguments[0], list(arguments[1:]))
                return item
        return None  # a function or a method: it is found anew where it is needed


def _empty(name: str) -> Any:
    if name in _LISTS:
        return []
    if name in _SETS:
        return set()
    return {} if name in _DICTS else Thing(name)
