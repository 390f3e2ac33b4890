"""Record fields added after the first release, which leave no trace where they are unused.

    class MarketRules(Record):
        later = 1                            # its last field came later
        ...
        fee_cap: Unsigned = 0

    encode(genesis)                          # as the first release did, while `fee_cap` is 0

A network is named by a hash over its genesis, and programs of the first release refuse documents
with fields that they do not know. So a genesis without anything new stays what it was, byte by
byte, and one with something new is another network's anyway.
"""

from typing import Any

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Record


def encode(record: Record) -> bytes:
    """Its canonical bytes, without the later fields that say nothing."""
    return codec.encode(_plain(record))


def shown(record: Record) -> tuple[str, ...]:
    """The names of its fields, but for the later ones at the end that say nothing."""
    names = record.__struct_fields__
    later = msgspec.structs.fields(record)[len(names) - record.later :] if record.later else ()
    for field in reversed(later):
        if getattr(record, field.name) != default(field):
            break
        names = names[:-1]
    return names


def default(field: msgspec.structs.FieldInfo) -> Any:
    """The default value of a field."""
    made = field.default_factory
    return field.default if made is msgspec.NODEFAULT else made()


def _plain(value: Any) -> Any:
    if isinstance(value, Record):
        return [_plain(getattr(value, name)) for name in shown(value)]
    if isinstance(value, list | tuple):
        return [_plain(item) for item in value]
    return value
