"""Validation errors of a document, request or record that people wrote, in their words.

    Listen = Annotated[str, Meta(pattern=..., description='host and port, as "127.0.0.1:4001"')]
    ...
    except msgspec.ValidationError as error:
        found = mismatch(error, Config)
        raise ConfigInvalid(f"{path}: {found.at(text)}{found.sentence}")

`msgspec` tells the place as `$[2][0]`, and a pattern as it is compiled; here a place has names, and
a sentence says what may be written there: the `description` of the type, or what follows from it.
"""

import re
from difflib import get_close_matches
from functools import cache
from typing import Any, Final, NamedTuple

import msgspec
from msgspec import inspect

from outcry.primitives.text.wording import duration_text, listed, quoted, suggestion

Step = str | int
_PLACE = re.compile(r"^(.*?)(?: - at `(?:key in )?\$(.*)`)?$", re.S)
_STEP = re.compile(r"\.([^.\[\]]+)|\[(\d+)\]|\[\.\.\.\]")
_MISSING = re.compile(r"Object missing required field `(.+)`")
_UNKNOWN = re.compile(r"Object contains unknown field `(.*)`", re.S)
_UNFIT = ("Expected `", "Invalid ", "Integer ", "Array ", "Object ", "Input ", "Number ")
_HEAD = re.compile(r"\s*\[(\[?)\s*([^\[\]]+?)\s*\]")
_KEY = re.compile(r"""\s*([\w."' -]+?)\s*=""")
_UNBOUNDED: Final = 2**53  # a larger bound tells people nothing
_KINDS: Final[dict[type, str]] = {
    inspect.BoolType: "true or false",
    inspect.FloatType: "a number",
    inspect.BytesType: "0x and hexadecimal digits",
    inspect.ListType: "a list, as [...]",
    inspect.DictType: "a table of its own",
    inspect.StructType: "a table of its own",
    inspect.NoneType: "nothing",
}


class Mismatch(NamedTuple):
    """A validation error at a `place`, the path from the document's top; the sentence names it."""

    place: tuple[Step, ...]
    sentence: str

    def at(self, toml: str) -> str:
        """`line 7: ` where that can be determined for a TOML text, else nothing."""
        line = _line_of(self.place, toml)
        return f"line {line}: " if line else ""


def mismatch(error: msgspec.ValidationError, shape: Any) -> Mismatch:
    """What `error` says of a document that should have had this `shape`."""
    message, at = _parts(error)
    place, kind = _walk(inspect.type_info(shape), at)
    where = name_of(place)
    if missing := _MISSING.fullmatch(message):
        inside = f" in {where}" if where else ""
        return Mismatch(place, f"{missing[1]} is missing{inside}; write it there")
    if unknown := _UNKNOWN.fullmatch(message):
        return Mismatch((*place, unknown[1]), _unknown(unknown[1], where, kind))
    if not message.startswith(_UNFIT):
        return Mismatch(place, message)  # of a check of ours
    return Mismatch(place, f"{where or 'it'} has to be {_form(kind) or 'written otherwise'}")


def request_mismatch(error: msgspec.ValidationError, shape: Any) -> str:
    """What `error` says of the parameters or the body of a request, without a next step."""
    message, at = _parts(error)
    place, kind = _walk(_type_info(shape), at)
    names = _field_names(kind)
    if missing := _MISSING.fullmatch(message):
        return f"`{name_of((*place, missing[1]))}` is missing"
    if unknown := _UNKNOWN.fullmatch(message):
        near = suggestion(unknown[1], names)
        return f"there is no {quoted(unknown[1])}{near}" + (
            f", only {listed(names)}" if names else ""
        )
    if not message.startswith(_UNFIT):
        return message  # of a check of ours
    is_list = isinstance(kind, inspect.StructType) and kind.array_like
    form = f"a list, as [{', '.join(names)}]" if is_list else _wire_form(kind)
    return f"{f'`{name_of(place)}`' if place else 'it'} has to be {form}"


def record_mismatch(value: object) -> str:
    """The first field of a struct, or of a list of them, that its type refuses; empty for none."""
    if isinstance(value, list | tuple):
        return next(filter(None, map(record_mismatch, value)), "")
    if not isinstance(value, msgspec.Struct):
        return ""
    for field in msgspec.structs.fields(value):
        given = getattr(value, field.name)
        if inner := record_mismatch(given):
            return inner
        try:
            msgspec.convert(given, field.type)
        except (msgspec.ValidationError, UnicodeEncodeError):
            return _field_sentence(field.name, inspect.type_info(field.type))
    return ""


def _field_sentence(name: str, kind: inspect.Type) -> str:
    """What a record's field can be; one that counts milliseconds, as durations."""
    if name.split("_")[-1] == "ms" and isinstance(kind, inspect.IntType) and kind.le:
        return f"the time has to be {duration_text(kind.ge or 0)} to {duration_text(kind.le)}"
    return f"`{name}` has to be {_wire_form(kind)}"


def _wire_form(kind: inspect.Type | None) -> str:
    """As `_form`, for a value in a request or a record."""
    if _field_names(kind):
        return "an object"
    return _form(kind, "a text").replace(" or more", " to 2^63 - 1") or "written otherwise"


def complaint(error: Exception) -> str:
    """Why data cannot be decoded, for a reader who knows its format.

    The sentence of an error that is no decoder's stays as it is.
    """
    if isinstance(error, msgspec.ValidationError):
        message, at = _parts(error)
        if missing := _MISSING.fullmatch(message):
            return f"{missing[1]} is missing"
        if message.startswith(_UNFIT):
            part = f"its part {at.removeprefix('.')}" if at else "it"
            return f"{part} is of a wrong kind, size or value"
        return message
    if isinstance(error, msgspec.DecodeError | UnicodeError | RecursionError):
        return "it is cut off, or in another format"
    return str(error)


def _parts(error: msgspec.ValidationError) -> tuple[str, str]:
    """The message of an error, and its place, as msgspec writes them."""
    found = _PLACE.match(str(error))
    return (found[1], found[2] or "") if found else (str(error), "")


@cache
def _type_info(shape: Any) -> inspect.Type:
    return inspect.type_info(shape)


def name_of(place: tuple[Step, ...]) -> str:
    """A place as people write it: `tokens[0].decimals`."""
    steps = (f"[{step}]" if isinstance(step, int) else f".{step}" for step in place)
    return "".join(steps).removeprefix(".")


def _walk(kind: inspect.Type | None, at: str) -> tuple[tuple[Step, ...], inspect.Type | None]:
    """The place that msgspec names, with names instead of numbers, and what belongs there."""
    place: list[Step] = []
    for name, number in _STEP.findall(at):
        step, kind = _into(kind, name or (int(number) if number else ""))
        place.append(step)
    return tuple(step for step in place if step != ""), kind


def _into(kind: inspect.Type | None, step: Step) -> tuple[Step, inspect.Type | None]:
    options = [one for one in _options(kind) if _holds(one, step)]
    tags = [
        one.tag for one in options if isinstance(one, inspect.StructType) and one.tag_field == step
    ]
    if tags:
        return step, inspect.LiteralType(tuple(map(str, tags)))
    if len(options) != 1:
        return step, None
    (one,) = options
    if isinstance(one, inspect.StructType):
        if isinstance(step, int):
            field = one.fields[step - (one.tag is not None)]
            return field.name, field.type
        return step, next((item.type for item in one.fields if item.encode_name == step), None)
    if isinstance(one, inspect.ListType):
        return step, one.item_type
    return step, one.value_type if isinstance(one, inspect.DictType) else None


def _holds(kind: inspect.Type, step: Step) -> bool:
    """Whether something of this kind can have such a part."""
    if isinstance(kind, inspect.StructType):
        return kind.array_like == isinstance(step, int)
    return isinstance(kind, inspect.ListType if isinstance(step, int) else inspect.DictType)


def _options(kind: inspect.Type | None) -> tuple[inspect.Type, ...]:
    if isinstance(kind, inspect.Metadata):
        return _options(kind.type)
    if isinstance(kind, inspect.UnionType):
        return kind.types
    return () if kind is None else (kind,)


def _field_names(kind: inspect.Type | None) -> list[str]:
    return [
        field.encode_name
        for one in _options(kind)
        if isinstance(one, inspect.StructType)
        for field in one.fields
    ]


def _unknown(name: str, where: str, kind: inspect.Type | None) -> str:
    near = get_close_matches(name.lower(), _field_names(kind), 1)
    message = f"unknown field `{name}`{f' in {where}' if where else ''}"
    if near:
        return f"{message}; write {near[0]}, or install the newest Outcry, which may know it"
    return f"{message}; correct its name, or install the newest Outcry, which may know it"


def _form(kind: inspect.Type | None, text: str = "a text in quotes") -> str:
    """What can be written for something of this kind; empty where that is not known."""
    if isinstance(kind, inspect.Metadata):
        return (kind.extra_json_schema or {}).get("description") or _form(kind.type, text)
    if isinstance(kind, inspect.UnionType):
        forms = [_form(one, text) for one in kind.types if not isinstance(one, inspect.NoneType)]
        return ", or ".join(forms) if all(forms) else ""
    if isinstance(kind, inspect.LiteralType):
        return " or ".join(f'"{value}"' for value in kind.values)
    if isinstance(kind, inspect.EnumType):
        return " or ".join(f'"{value.name.lower()}"' for value in kind.cls)
    if isinstance(kind, inspect.IntType):
        return ", ".join(
            filter(None, ["a whole number", _range(kind.ge, kind.lt - 1 if kind.lt else kind.le)])
        )
    if isinstance(kind, inspect.StrType):
        length = (
            f" of {_range(kind.min_length, kind.max_length)} characters" if kind.max_length else ""
        )
        return "" if kind.pattern else text + length
    if isinstance(kind, inspect.BytesType) and kind.min_length:
        return f"0x and {2 * kind.min_length} hexadecimal digits"
    if isinstance(kind, inspect.ListType) and (kind.min_length or kind.max_length):
        return f"a list of {_range(kind.min_length, kind.max_length)} items"
    return _KINDS.get(type(kind), "")


def _range(least: int | None, most: int | None) -> str:
    """`2 to 16`, or as much of that as there is."""
    if most is None or most > _UNBOUNDED:
        return "" if least is None else f"{least} or more"
    return f"up to {most}" if least is None else f"{least} to {most}"


def _line_of(place: tuple[Step, ...], toml: str) -> int | None:
    """The line of a TOML text that comes nearest to a place in it."""
    counts: dict[str, int] = {}
    table: tuple[Step, ...] = ()
    nearest, depth = None, 0
    for number, line in enumerate(toml.split("\n"), 1):
        if head := _HEAD.match(line):
            name = head[2]
            table = tuple(name.split("."))
            if head[1]:
                table = (*table, counts.get(name, 0))
                counts[name] = counts.get(name, 0) + 1
            found = table
        elif key := _KEY.match(line):
            found = (*table, *key[1].strip("\"'").split("."))
        else:
            continue
        if len(found) > depth and place[: len(found)] == found:
            nearest, depth = number, len(found)
    return nearest
