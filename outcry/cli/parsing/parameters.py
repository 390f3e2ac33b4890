"""How all arguments and options are read, refused and shown in the help.

Typer converts values with pydantic, which takes longer to load than a node takes to answer, and
both speak of Python's types. So plain values are read here, and refusals are worded here.
"""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any, get_args

import typer

from outcry.primitives.text.numerals import ungrouped
from outcry.primitives.text.wording import quoted, suggestion

NUMBER_BITS_MAX = 63  # as in envelopes; a larger number is wrong use
_DIGITS_MAX = 18  # of a number that is read here; Typer converts or rejects longer ones
_TOO_MANY_DIGITS = re.compile(r"(?<!\d)\d{4000}")  # Python converts hardly any more
_PLACEHOLDERS = {bool: "", int: "N", float: "NUMBER", Path: "PATH"}
_NUMBERS = {int: "a whole number", float: "a number"}


def adapt(parameter: Any) -> None:
    """Let a parameter be read and shown as this module does."""
    known = getattr(parameter, "type_descriptor", None)
    if known is None:  # a release of Typer without pydantic
        return
    convert, callback = parameter.process_value, parameter.callback

    def process(context: Any, value: Any) -> Any:
        if known.annotation in _NUMBERS and isinstance(value, str):
            value = ungrouped(value)
        if value is not None or parameter.required or parameter.nargs != 1 or parameter.multiple:
            value = _read(known, value, lambda: convert(context, value))
        return value if callback is None else callback(context, parameter, value)

    parameter.process_value, parameter.callback = process, None
    parameter.display_type = lambda ctx: _placeholder(parameter)  # noqa: ARG005 # Typer's name
    parameter._get_number_range_help_str = lambda: _range(parameter.min, parameter.max)


def _read(known: Any, value: Any, convert: Callable[[], Any]) -> Any:
    """A value of the wanted type. Errors: BadParameter, exit code 2."""
    _check_text(known, value)
    if value is None or known.parameter_info.parser is not None:
        return convert()
    if value and known.annotation == list[int]:
        return [_read_item(known.parameter_info, item) for item in value]
    kind, rules = known.annotation, known.parameter_info
    if (plain := _read_plain(kind, rules, value)) is not None:
        return plain
    try:
        read = convert()
    except typer.BadParameter as error:
        error.message = _refusal(known, value) or error.message.removeprefix("Value error, ")
        raise
    if kind in _NUMBERS and not abs(read) < 1 << NUMBER_BITS_MAX:
        raise typer.BadParameter(_number_refusal(kind, rules, value))
    return read


def _read_item(rules: Any, text: str) -> int:
    """One of a list of whole numbers. Errors: BadParameter."""
    number: int | None = _read_plain(int, rules, ungrouped(text))
    if number is None:
        raise typer.BadParameter(_number_refusal(int, rules, text))
    return number


def _check_text(known: Any, value: Any) -> None:
    """Refuse what no command could read, except in the name of a file. Errors: BadParameter."""
    if Path in (known.annotation, *get_args(known.annotation)):
        return
    text = " ".join(map(str, value if isinstance(value, list | tuple) else [value]))
    if _TOO_MANY_DIGITS.search(text):
        raise typer.BadParameter(f"{quoted(text)} has thousands of digits; give a shorter number")
    try:
        text.encode()
    except UnicodeEncodeError:
        raise typer.BadParameter("it is not UTF-8; set your terminal to that encoding") from None


def _read_plain(kind: Any, rules: Any, value: Any) -> Any:
    """A value of the wanted type; None if only Typer can convert it."""
    if kind is int and isinstance(value, str) and value.isascii() and value.isdigit():
        number = int(value[:_DIGITS_MAX])
        least, most = rules.min or 0, number if rules.max is None else rules.max
        return number if least <= number <= most and len(value) <= _DIGITS_MAX else None
    is_right = isinstance(value, kind) if isinstance(kind, type) else value in get_args(kind)
    return value if is_right else None


def _refusal(known: Any, value: Any) -> str:
    """What to give instead of a wrong number or choice; empty for other kinds."""
    if choices := _choices(known):
        near = suggestion(str(value), choices)
        return f"{quoted(value)} is not possible{near}; choose one of {', '.join(choices)}"
    if known.annotation not in _NUMBERS:
        return ""
    return _number_refusal(known.annotation, known.parameter_info, value)


def _number_refusal(kind: type, rules: Any, value: Any) -> str:
    if rules.max is None and _is_huge(str(value)):
        return f"{quoted(value)} is too large; give a number with at most {_DIGITS_MAX} digits"
    wanted = ", ".join(filter(None, [_NUMBERS[kind], _range(rules.min, rules.max)]))
    return f"{quoted(value)} is not possible; give {wanted}"


def _is_huge(text: str) -> bool:
    try:
        return abs(float(text)) >= 1 << NUMBER_BITS_MAX
    except ValueError:
        return False


def _choices(known: Any) -> list[str]:
    return [str(getattr(choice, "value", choice)) for choice in known.choices or ()]


def _range(least: float | None, most: float | None) -> str:
    if most is None:
        return "" if least is None else f"{least} or more"
    return f"up to {most}" if least is None else f"{least} to {most}"


def _placeholder(parameter: Any) -> str:
    """What stands for the value in the help; an argument has its name for that."""
    known = parameter.type_descriptor
    if known.choices or parameter.param_type_name == "argument":
        return "|".join(_choices(known))
    return _PLACEHOLDERS.get(known.annotation, "TEXT")
