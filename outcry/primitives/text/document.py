"""Records as documents for people: objects with named fields, bytes as 0x hex.

    document.render(genesis)                      # -> dict, ready for JSON
    document.parse(NetworkGenesis, json_object)   # -> record, or Malformed

What is signed and hashed is never a document but the record's canonical bytes (`codec`).
"""

import types
from enum import Enum
from functools import cache
from typing import Annotated, Any, TypeVar, Union, get_args, get_origin, get_type_hints

import msgspec

from outcry.primitives import later_fields
from outcry.primitives.codec import Malformed, Record

T = TypeVar("T")
NAME_CHARS_MAX = 40  # as much is shown of a field that nobody knows


def render(value: Any) -> Any:
    """`value` with records as dicts, bytes as 0x hex, and lists and scalars as they are."""
    if isinstance(value, Record):
        return {name: render(getattr(value, name)) for name in later_fields.shown(value)}
    if isinstance(value, bytes):
        return "0x" + value.hex()
    if isinstance(value, Enum):
        return value.name.lower()
    if isinstance(value, list | tuple):
        return [render(item) for item in value]
    if isinstance(value, dict):
        return {key: render(item) for key, item in value.items()}
    return value


def parse(shape: type[T], document: Any) -> T:
    """The record of type `shape` that `document` describes.

    Errors: `Malformed`, naming the field.
    """
    try:
        return msgspec.convert(_lower(shape, document, ""), shape)
    except msgspec.ValidationError as error:
        from outcry.primitives.text.mismatch import mismatch  # only a refusal needs it

        raise Malformed(mismatch(error, shape).sentence) from None


def _lower(shape: Any, value: Any, path: str) -> Any:
    """Turn objects into arrays and hex into bytes, as `shape` asks for; the rest is checked
    by `msgspec.convert` afterwards."""
    if shape is int:
        return value
    if shape is bytes:
        return _bytes(value, path)
    if isinstance(shape, type) and issubclass(shape, Record):
        return _array(shape, value, path)
    if get_origin(shape) is Annotated:
        return _lower(get_args(shape)[0], value, path)
    if get_origin(shape) in (Union, types.UnionType):
        if value is None:
            return None
        (inner,) = (part for part in get_args(shape) if part is not type(None))
        return _lower(inner, value, path)
    if get_origin(shape) is list and isinstance(value, list):
        (inner,) = get_args(shape)
        return [_lower(inner, item, f"{path}[{i}]") for i, item in enumerate(value)]
    return value


@cache
def _fields(shape: type[Record]) -> tuple[tuple[msgspec.structs.FieldInfo, ...], dict[str, Any]]:
    """A record's fields and their types without constraints, which are slow to find."""
    return msgspec.structs.fields(shape), get_type_hints(shape)


def _array(shape: type[Record], value: Any, path: str) -> list[Any]:
    fields, hints = _fields(shape)
    names = [field.name for field in fields]
    needed = set(names[: len(names) - shape.later])
    if not isinstance(value, dict) or not needed <= set(value) <= set(names):
        where, wrong = path.removeprefix(".") or "the document", _misfit(value, names, needed)
        raise Malformed(
            f"{where} {wrong}; write an object with exactly the fields {', '.join(names)}"
        )
    return [
        _lower(hints[field.name], value[field.name], f"{path}.{field.name}")
        if field.name in value
        else msgspec.to_builtins(later_fields.default(field), builtin_types=(bytes,))
        for field in fields
    ]


def _misfit(value: Any, names: list[str], needed: set[str]) -> str:
    """What is wrong with an object that has other fields than these."""
    if not isinstance(value, dict):
        return "is not an object"
    missing = [name for name in names if name in needed and name not in value]
    if missing:
        return f"has no {missing[0]}"
    unknown = next(str(name) for name in value if name not in names)
    return f"has an unknown field {unknown[:NAME_CHARS_MAX]}"


def _bytes(value: Any, path: str) -> bytes:
    try:
        if isinstance(value, str) and value.startswith("0x"):
            return bytes.fromhex(value[2:])
    except ValueError:
        pass
    raise Malformed(f"{path.removeprefix('.') or 'the value'} has to be 0x and hexadecimal digits")
