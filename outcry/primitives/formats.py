"""The names of stored formats, such as `outcry/keystore/1`, and files of later releases.

    if is_later(format_of(data), FORMAT):
        raise KeystoreUnreadable(f"{name} {WRITTEN_LATER}")

A file says its format in a field of that name. What changes so that an older release would
misread it, or lose something of it, raises the number at the end; this release goes on reading
the older ones.
"""

from collections.abc import Callable
from typing import Any, Final

import msgspec

from outcry.primitives.codec import UNDECODABLE

WRITTEN_LATER: Final = "was written by a newer Outcry; install the newest release, then repeat this"
_DIGITS_MAX: Final = 9  # of a version; more are none


class _Named(msgspec.Struct):
    """Whatever else a file holds."""

    format: str = ""


def format_of(data: bytes | str, decode: Callable[..., Any] = msgspec.json.decode) -> str:
    """What `data` says of its format; empty where it says nothing, or is damaged."""
    try:
        found: _Named = decode(data, type=_Named)
    except UNDECODABLE:
        return ""
    return found.format


def is_later(found: str, known: str) -> bool:
    """Whether `found` is a later version of the format `known`."""
    family, _, number = known.rpartition("/")
    name, _, later = found.rpartition("/")
    if name != family or not (later.isascii() and later.isdecimal()) or len(later) > _DIGITS_MAX:
        return False
    return int(later) > int(number)
