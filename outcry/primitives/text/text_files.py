"""Files that people write and save, as text: whatever an editor or Windows makes of them.

    text = read_text(path, bytes_max=FILE_BYTES_MAX)
    table = parse_toml(text)
    value = parse_json(text)

A byte order mark, UTF-16, and the ends of lines of other systems say nothing, and are gone in the
text. What cannot be read is a `TextUnreadable`: its sentence names the line and what to write
there, and leaves it to the caller to say which file it is, and with which code.
"""

import re
import tomllib
from pathlib import Path
from typing import Any, Final, TypeVar

import msgspec

from outcry.primitives.text.mismatch import mismatch

T = TypeVar("T")

_MARKS: Final = {  # of the encodings, the longer ones first
    b"\xef\xbb\xbf": "utf-8",
    b"\xff\xfe\x00\x00": "utf-32-le",
    b"\x00\x00\xfe\xff": "utf-32-be",
    b"\xff\xfe": "utf-16-le",
    b"\xfe\xff": "utf-16-be",
}
_WORKBOOKS: Final = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # how .xlsx and .ods begin, and .xls
_NO_TEXT: Final = "it is not text; save it as plain text in UTF-8"
_TOML_PLACE = re.compile(r" \(at (?:line (\d+), column (\d+)|end of document)\)$")
_JSON_PLACE = re.compile(r" \(byte (\d+)\)$")
_DECIMAL_COMMA = re.compile(r"=\s*[+-]?\d+,\d+\s*(#.*)?$")
_CURLY: Final = "\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u201b\u00ab\u00bb"


class TextUnreadable(ValueError):
    """An error in a text, and what to do; its sentence begins with the line, if any."""

    def __init__(self, why: str, line: int = 0) -> None:
        super().__init__(f"line {line}: {why}" if line else why)
        self.why = why
        self.line = line


def read_text(path: Path, *, bytes_max: int, fallback: str = "") -> str:
    """The text of a file; `fallback` is as for `decoded`. Errors: `TextUnreadable`, OSError."""
    with path.open("rb") as file:
        data = file.read(bytes_max + 1)
    if len(data) > bytes_max:
        raise TextUnreadable(f"it is longer than {bytes_max} bytes; is it the right file?")
    return to_text(data, fallback)


def to_text(data: bytes, fallback: str = "") -> str:
    """What a file's bytes say, with line feeds between lines. Errors: `TextUnreadable`."""
    return decoded(data, fallback).replace("\r\n", "\n").replace("\r", "\n")


def decoded(data: bytes, fallback: str = "") -> str:
    """What a file's bytes say, with the ends of lines as they are. Errors: `TextUnreadable`.

    If they are not Unicode, they are in the encoding `fallback`. That is a guess: give none where a
    wrong letter does harm, as in a path or a passphrase.
    """
    if data.startswith(_WORKBOOKS):
        raise TextUnreadable("it is not text but a workbook or an archive; save it as CSV or text")
    mark = next((mark for mark in _MARKS if data.startswith(mark)), b"")
    encoding = _MARKS.get(mark) or _unmarked(data)
    try:
        text = data[len(mark) :].decode(encoding)
    except UnicodeDecodeError as error:
        if encoding != "utf-8" or b"\0" in data:
            raise TextUnreadable(_NO_TEXT) from None
        if fallback and not mark:
            return data.decode(fallback, errors="backslashreplace")
        line = data.count(b"\n", 0, error.start) + 1
        raise TextUnreadable(
            "there is a character of another encoding; save the file as UTF-8, which a spreadsheet "
            'calls "CSV UTF-8"',
            line,
        ) from None
    if "\0" in text:
        raise TextUnreadable(_NO_TEXT)
    return text


def parse_toml(text: str) -> dict[str, Any]:
    """The tables of a TOML document; numbers with a point are texts, and so exact.

    Errors: `TextUnreadable`.
    """
    try:
        return tomllib.loads(text, parse_float=str)
    except tomllib.TOMLDecodeError as error:
        found = _TOML_PLACE.search(str(error))
        what = _TOML_PLACE.sub("", str(error))
        if found is None or found[1] is None:  # its end
            last = text.rstrip("\n").split("\n")
            raise TextUnreadable(_placed(text, len(last), len(last[-1]), what)) from None
        raise TextUnreadable(_placed(text, int(found[1]), int(found[2]), what)) from None
    except RecursionError:
        raise TextUnreadable("it is nested too deeply; is it the right file?") from None


def parse_json(text: str) -> Any:
    """The value of a JSON document. Errors: `TextUnreadable`."""
    try:
        return msgspec.json.decode(text)
    except msgspec.DecodeError as error:
        found = _JSON_PLACE.search(str(error))
        what = _JSON_PLACE.sub("", str(error)).removeprefix("JSON is malformed: ")
        if found is None:
            what = what.replace("Input data was", "it is") if text.strip() else "it is empty"
            raise TextUnreadable(f"{what}; is some of the file missing?") from None
        before = text.encode()[: int(found[1])].decode(errors="ignore")
        line, column = before.count("\n") + 1, len(before) - before.rfind("\n")
        raise TextUnreadable(_placed(text, line, column, what)) from None
    except RecursionError:
        raise TextUnreadable("it is nested too deeply; is it the right file?") from None


def parse_json_as(shape: type[T], text: str) -> T:
    """A JSON document as a value of this `shape`. Errors: `TextUnreadable`."""
    try:
        return msgspec.json.decode(text, type=shape)
    except msgspec.ValidationError as error:
        raise TextUnreadable(mismatch(error, shape).sentence) from None
    except (msgspec.DecodeError, RecursionError):
        parse_json(text)  # names the line
        raise TextUnreadable("it is not JSON; is it the right file?") from None


def _unmarked(data: bytes) -> str:
    """The encoding of a text without a mark: in UTF-16 every other byte of plain English is 0."""
    if len(data) >= 2 and len(data) % 2 == 0 and (data[0] == 0) != (data[1] == 0):
        return "utf-16-be" if data[0] == 0 else "utf-16-le"
    return "utf-8"


def _placed(text: str, line: int, column: int, what: str) -> str:
    """What is wrong at a place, and what to write there."""
    shown = text.split("\n")[line - 1]
    if any(sign in shown for sign in _CURLY):
        advice = "write straight quotes, \" or ', and no curly ones"
    elif any(sign.isspace() and not sign.isascii() for sign in shown):
        advice = "write an ordinary space instead of the special one there"
    elif shown.lstrip().startswith(("```", "//", "/*", "#")) and what.lower().startswith("invalid"):
        advice = "remove that line: this format has no such comments or marks"
    elif "\\" in shown:
        advice = "write / instead of \\ in a path"
    elif _DECIMAL_COMMA.search(shown):
        advice = "write a point in a number, and no comma"
    elif what.startswith("Cannot "):
        advice = "each name may stand there once"
    elif "=" in shown and what == "Invalid value":
        advice = 'write a text in quotes, as in name = "ann"'
    else:
        advice = "correct that line"
    return f"line {line}, column {column}: {what[:1].lower()}{what[1:]}; {advice}"
