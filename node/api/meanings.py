"""The meaning and next step of each error code, for refusals of which only the code is kept.

The table is `meanings.json`, which scripts/generate writes from the classes of all faults: a node
does not load all of them, and some have their next step only in their source.
"""

from functools import cache
from importlib import resources
from typing import Final

import msgspec

from outcry.answers.directory import Errors, Meaning

_UNKNOWN: Final = Meaning("the reason has no sentence", "look the code up in docs/errors.md")


@cache
def meanings() -> Errors:
    """The whole table."""
    file = resources.files(__package__ or "") / "meanings.json"
    return msgspec.json.decode(file.read_bytes(), type=Errors)


def meaning_of(code: str) -> Meaning:
    return meanings().errors.get(code, _UNKNOWN)
