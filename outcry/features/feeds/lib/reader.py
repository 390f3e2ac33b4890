"""The base of all kinds of sources, and the exact conversion of their numbers."""

import re
from abc import ABC, abstractmethod
from fractions import Fraction
from typing import ClassVar, Final, TypeVar

import msgspec

from outcry.features.feeds.types.records import VALUE_UNITS_MAX, FeedTerms
from outcry.primitives.faults import LocalFault
from outcry.primitives.text.times import read_time
from outcry.primitives.text.wording import quoted

_NUMBER: Final = re.compile(r"-?[0-9]{1,40}(\.[0-9]{1,40})?([eE][+-]?[0-9]{1,2})?")

T = TypeVar("T")


class FeedArgumentsInvalid(LocalFault, code="E316"):
    """A feed's arguments, unit, choices or times do not suit its kind of source."""

    advice = "write the feed as docs/feeds/sources.md shows"


class AnswerMalformed(Exception):
    """An answer is not as its source documents it. The message repeats nothing of it."""


class ValueMissing(Exception):
    """An answer has no value for the feed yet."""


class EventCancelled(Exception):
    """The event did not happen between the feed's closing and its time."""


class FeedReader(ABC):
    """The request for one feed, and the meaning of its answer. Errors: `FeedArgumentsInvalid`."""

    interval_ms: ClassVar[int] = 1_000  # between two requests, unless the operator sets it
    correction_ms: ClassVar[int] = 6 * 3_600_000  # from a feed's time to its default deadline

    def __init__(self, terms: FeedTerms) -> None:
        self.terms = terms
        self._unused = dict(terms.arguments)
        self._take_arguments()
        self._require(not self._unused, f"has unknown arguments: {', '.join(self._unused)}")

    @abstractmethod
    def _take_arguments(self) -> None:
        """Call `_take` for each argument, and check the other terms."""

    def check_times(self) -> None:  # noqa: B027
        """Refuse a proposed feed that its times would make void. Errors: `FeedArgumentsInvalid`."""

    def filled(self, address: str) -> str:
        """The operator's address without placeholders. Errors: `FeedArgumentsInvalid`."""
        return address

    def path(self) -> str:
        """The path and query that the source's API adds to that address."""
        return ""

    @abstractmethod
    def value(self, answer: object, /) -> int:
        """The feed's value in decoded JSON, whose numbers with a point or exponent are strings.

        Errors: `AnswerMalformed`, `ValueMissing`, `EventCancelled`.
        """

    def _take(self, name: str, pattern: str, form: str, default: str | None = None) -> str:
        if name not in self._unused and default is not None:
            return default
        is_valid = name in self._unused and re.fullmatch(pattern, self._unused[name])
        self._require(is_valid, f"needs {form} as its argument {name}")
        return self._unused.pop(name)

    def _require(self, condition: object, complaint: str) -> None:
        if not condition:
            raise FeedArgumentsInvalid(f"the feed {quoted(self.terms.title)} {complaint}")

    def _check_beginning(self, begins_ms: int) -> None:
        if begins_ms < self.terms.closes_ms:
            raise EventCancelled("the event begins before the feed closes")
        if begins_ms > self.terms.at_ms:
            raise EventCancelled("the event begins after the feed's time")

    def _units(self, number: Fraction | int) -> int:
        """Round to the feed's last decimal, with halves away from zero."""
        units = int(abs(number) * 10**self.terms.decimals + Fraction(1, 2))
        if units > VALUE_UNITS_MAX:
            raise AnswerMalformed("its number is too large for the feed")
        return -units if number < 0 else units


def exact(written: object) -> Fraction:
    """A number of an answer, with all its digits. Errors: `AnswerMalformed`."""
    if not isinstance(written, str | int) or not _NUMBER.fullmatch(str(written)):
        raise AnswerMalformed("its value is not a number")
    return Fraction(written)


def time_ms(written: object) -> int:
    """A time of an answer. Errors: `AnswerMalformed`."""
    try:
        return read_time(str(written) if isinstance(written, str | int) else "")
    except ValueError:
        raise AnswerMalformed("a time in its answer is missing or invalid") from None


def shaped(answer: object, shape: type[T]) -> T:
    """An answer as the type that its source documents. Errors: `AnswerMalformed`."""
    try:
        return msgspec.convert(answer, shape)
    except msgspec.ValidationError:
        raise AnswerMalformed("its answer does not have the documented fields") from None
