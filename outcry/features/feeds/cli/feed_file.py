"""Reads the TOML file in which operators describe feeds.

The terms depend on the file alone, and on no clock or time zone. So all operators who have the
same file vote for the same motion.
"""

from pathlib import Path
from typing import Annotated, Any, Final

import msgspec
import typer

from outcry.cli.options import span
from outcry.features.feeds.lib.kinds import reader_type
from outcry.features.feeds.types.actions import MOTION_FEEDS_ITEMS_MAX
from outcry.features.feeds.types.records import (
    ARGUMENT_CHARS_MAX,
    ARGUMENTS_ITEMS_MAX,
    CHOICE_CHARS_MAX,
    CHOICES_ITEMS_MAX,
    FeedTerms,
)
from outcry.primitives.codec import Unsigned
from outcry.primitives.faults import LocalFault
from outcry.primitives.text.human_text import composed
from outcry.primitives.text.mismatch import Mismatch, mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text
from outcry.primitives.text.times import read_time

FILE_BYTES_MAX: Final = 65_536  # a longer file: E345
EXTENSION_DEFAULT: Final = "2h"

_SYNTAX: Final = (
    'write a number with a point, and a text or a time in quotes, as "2027-03-05 18:00"'
)
_FORMS: Final = {
    "kind": "a name in small letters, such as weather",
    "arguments": f"up to {ARGUMENTS_ITEMS_MAX} names in small letters, each with up to "
    f"{ARGUMENT_CHARS_MAX} characters of ASCII",
    "choices": f"up to {CHOICES_ITEMS_MAX} texts of 1 to {CHOICE_CHARS_MAX} characters",
}


class FeedFileInvalid(LocalFault, code="E345"):
    """The file of feeds is missing or wrong."""

    advice = "write it as docs/feeds/feeds.md shows"


class _Entry(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    title: str
    kind: str
    closes: Any
    at: Any
    cap: Unsigned
    arguments: dict[str, str | int] = {}
    choices: list[str] = []
    decimals: int = 0
    unit: str = ""
    deadline: Any = None
    extension: str | int = EXTENSION_DEFAULT

    def terms(self) -> FeedTerms:
        """Convert the entry. Errors: ValueError, with a sentence that begins with the field."""
        at_ms = _time_ms("at", self.at)
        terms = FeedTerms(
            composed(self.title.strip()),
            self.kind,
            tuple(sorted((name, str(value)) for name, value in self.arguments.items())),
            tuple(composed(choice.strip()) for choice in self.choices),
            self.decimals,
            composed(self.unit.strip()),
            _time_ms("closes", self.closes),
            at_ms,
            self._deadline_ms(at_ms),
            _span_ms("extension", self.extension),
            self.cap,
        )
        try:
            return msgspec.convert(msgspec.to_builtins(terms), FeedTerms)
        except msgspec.ValidationError as error:
            (name, *_), sentence = mismatch(error, FeedTerms)
            form = _FORMS.get(str(name))
            raise ValueError(f"{name} has to be {form}" if form else sentence) from None

    def _deadline_ms(self, at_ms: int) -> int:
        if self.deadline is None:
            return at_ms + reader_type(self.kind).correction_ms
        if str(self.deadline).rstrip()[-1:].isalpha() and ":" not in str(self.deadline):
            return at_ms + _span_ms("deadline", self.deadline)
        return _time_ms("deadline", self.deadline)


class _File(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    feeds: Annotated[
        list[_Entry],
        msgspec.Meta(
            min_length=1,
            max_length=MOTION_FEEDS_ITEMS_MAX,
            description=f"1 to {MOTION_FEEDS_ITEMS_MAX} tables, each below a line [[feeds]]",
        ),
    ]


def read_feeds(path: Path) -> list[FeedTerms]:
    """The terms of the feeds in a file, in its order. Errors: `FeedFileInvalid`."""
    try:
        text = read_text(path, bytes_max=FILE_BYTES_MAX)
        entries = msgspec.convert(parse_toml(text), _File).feeds
    except OSError as error:
        raise FeedFileInvalid(f"cannot read {path}: {error.strerror}") from None
    except TextUnreadable as error:
        raise FeedFileInvalid(f"{path}: {error}".replace("correct that line", _SYNTAX)) from None
    except msgspec.ValidationError as error:
        found = mismatch(error, _File)
        raise FeedFileInvalid(f"{path}: {found.at(text)}{found.sentence}") from None
    feeds = []
    for place, entry in enumerate(entries):
        try:
            feeds.append(entry.terms())
        except ValueError as error:
            field = str(error).split()[0].rstrip(":")
            line = Mismatch(("feeds", place, field), "").at(text)
            raise FeedFileInvalid(f"{path}: {line}{error}") from None
        if (first := feeds.index(feeds[-1])) < place:
            raise FeedFileInvalid(
                f"{path}: feeds {first + 1} and {place + 1} are equal; remove one"
            )
    return feeds


def _time_ms(field: str, written: object) -> int:
    """TOML's own dates are read as text, so that they too are in UTC if they name no zone."""
    try:
        return read_time(str(written))
    except ValueError as error:
        raise ValueError(f"{field}: {error}") from None


def _span_ms(field: str, written: object) -> int:
    try:
        return round(1_000 * span(str(written)))
    except typer.BadParameter as error:
        raise ValueError(f"{field}: {error.message}") from None
