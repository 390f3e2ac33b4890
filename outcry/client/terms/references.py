"""Finds the markets, tokens and other subjects that an action names by number.

It goes by the types of the action's fields, so a new action is covered without new code. A feature
lists fields that hold other numbers in the `subjects` of its declaration.
"""

from collections.abc import Iterator
from functools import cache
from typing import Final, get_args, get_type_hints

import msgspec

from outcry.exchange.types.actions import MarketId, TokenId
from outcry.features.parts.types import TypesPart

MARKET: Final = "market"
TOKEN: Final = "token"
_NESTED: Final = "record"

Reference = tuple[str, int]
"""A kind of subject, and a number."""


def references(record: msgspec.Struct) -> Iterator[Reference]:
    """Yield what an action and the records in it name."""
    for name, kind in _fields(type(record)):
        value = getattr(record, name)
        for item in value if isinstance(value, list | tuple) else (value,):
            if isinstance(item, int):
                yield kind, item
            elif item is not None:
                yield from references(item)


@cache
def _fields(shape: type[msgspec.Struct]) -> list[tuple[str, str]]:
    """The fields that can name a subject, each with its kind."""
    hints = get_type_hints(shape, include_extras=True)
    kinds = {name: _kind(hints[name]) for name in shape.__struct_fields__}
    declared = TypesPart.gather(lambda part: part.subjects)
    kinds |= {field: kind for action, field, kind in declared if action is shape}
    return [(name, kind) for name, kind in kinds.items() if kind]


def _kind(hint: object) -> str:
    if hint in (MarketId, TokenId):
        return MARKET if hint == MarketId else TOKEN
    if isinstance(hint, type) and issubclass(hint, msgspec.Struct):
        return _NESTED if _fields(hint) else ""
    return next(filter(None, map(_kind, get_args(hint))), "")
