"""Integers as decimal strings, for clients whose JSON rounds large numbers.

    GET /v1/accounts/0x...?integers=safe
    written(b'{"free":9007199254740993,"id":7}', "safe")    # {"free":"9007199254740993","id":7}

The bytes are rewritten after they were encoded. So no answer can be forgotten, and who asks for
numbers pays nothing.
"""

import re
from typing import Final, Literal, get_args
from urllib.parse import parse_qsl

from outcry.node.faults import BadRequest

Integers = Literal["numbers", "safe", "strings"]

FORMS: Final[tuple[Integers, ...]] = get_args(Integers)
PARAMETER: Final = "integers"
LARGEST_SAFE: Final = 2**53 - 1  # beyond it a double does not hold every integer

_TEXT: Final = rb'"[^"\\]*(?:\\.[^"\\]*)*"'
_FRACTION: Final = rb"-?\d+[.eE][-+.\deE]*"
_SHORT: Final = rb"-?\d{1,15}(?!\d)"  # safe whatever its digits are
_DIGITS_AS_ZEROS: Final = bytes.maketrans(b"123456789", b"0" * 9)
_LONG: Final = b"0" * len(str(LARGEST_SAFE))


def _integer_after(*passed: bytes) -> re.Pattern[bytes]:
    """All that stays as it is, and the next integer. Matches follow each other without a gap, so
    none begins within a text."""
    return re.compile(rb'((?:[^"\d-]+|%b)*)(-?\d+)?' % b"|".join(passed))


_NEXT: Final = _integer_after(_TEXT, _FRACTION)
_NEXT_LONG: Final = _integer_after(_TEXT, _FRACTION, _SHORT)


def written(encoded: bytes, form: Integers) -> bytes:
    """`encoded` JSON with its integers in this form."""
    if form == "numbers":
        return encoded
    if form == "strings":
        return _NEXT.sub(_quoted, encoded)
    if _LONG not in encoded.translate(_DIGITS_AS_ZEROS):  # nearly always, and quickly seen
        return encoded
    return _NEXT_LONG.sub(_quoted_if_unsafe, encoded)


def _quoted(found: re.Match[bytes]) -> bytes:
    return b'%b"%b"' % (found[1], found[2]) if found[2] else found[0]


def _quoted_if_unsafe(found: re.Match[bytes]) -> bytes:
    return _quoted(found) if found[2] and abs(int(found[2])) > LARGEST_SAFE else found[0]


def form_named(word: str) -> Integers:
    """Return the form of integers with this name, or raise `BadRequest`."""
    if word not in FORMS:
        raise BadRequest(f"parameter {PARAMETER!r} has no such value; use {', '.join(FORMS)}")
    return word


def form_in(query: bytes) -> Integers:
    """The form that a query asks for, whatever else it has. Errors: `BadRequest`."""
    parameters = dict(parse_qsl(query.decode("latin-1"), keep_blank_values=True))
    return form_named(parameters.get(PARAMETER, "numbers"))
