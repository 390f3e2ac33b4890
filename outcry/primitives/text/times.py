"""Moments as people, programs and spreadsheets write them.

    read_time("2026-01-05 10:00")        # 1767607200000
    read_time(1767607200)                # the same: 10 digits are seconds

A number tells its unit by its length: 10 digits are seconds, 13 milliseconds, 16 microseconds, 19
nanoseconds. So each moment from 2001 to 2286 can be read, and no other number is guessed at.
"""

import re
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Final, TypeAlias

Time: TypeAlias = int | float | str | Decimal | datetime

MS_OF_DIGITS: Final = {
    10: Decimal(1_000),
    13: Decimal(1),
    16: Decimal("0.001"),
    19: Decimal("0.000001"),
}
"""Milliseconds in one unit of a number with so many digits before its point."""

FORMS: Final = (
    "write 2026-01-05T10:00:00Z, or the time since 1970 in seconds (10 digits) or ms (13 digits)"
)
_NUMBER = re.compile(r"(\d+)([.,]\d+)?", re.ASCII)
_SHOWN_CHARS = 40  # of what is no time
_BEGINNING = datetime(1970, 1, 1, tzinfo=UTC)


def read_time(given: Time) -> int:
    """Milliseconds since 1970, parts of them cut off.

    A text without a time zone is in UTC; 0 is the beginning of 1970.
    Errors: ValueError with a sentence for people, if it is no time, or could be several.
    """
    if isinstance(given, datetime):
        if given.tzinfo is None:
            raise ValueError("this datetime has no time zone; write datetime.now(UTC), for example")
        return _since_1970(given)
    text = str(given).strip()
    number = _NUMBER.fullmatch(text)
    return _read_iso(text) if number is None else _read_number(text, len(number[1]))


def _read_number(text: str, digits: int) -> int:
    value = Decimal(text.replace(",", "."))
    if not value:
        return 0
    if digits not in MS_OF_DIGITS or text.startswith("0"):
        raise ValueError(f"{text[:_SHOWN_CHARS]} is not a time since 2001 in any unit; {FORMS}")
    return int(value * MS_OF_DIGITS[digits])


def _read_iso(text: str) -> int:
    try:
        found = datetime.fromisoformat(text.upper().removesuffix(" UTC"))
    except ValueError:
        raise ValueError(f"{text[:_SHOWN_CHARS]!r} is not a valid time; {FORMS}") from None
    return _since_1970(found if found.tzinfo else found.replace(tzinfo=UTC))


def _since_1970(moment: datetime) -> int:
    found = (moment - _BEGINNING) // timedelta(milliseconds=1)
    if found < 0:
        raise ValueError(f"{moment.isoformat()} is before 1970; {FORMS}")
    return found
