"""Writes docs/reference/records.md, and the state into docs/internals/state.txt.

.venv/bin/python scripts/formats.py
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import Annotated, Any, get_args, get_origin, get_type_hints

from msgspec import Struct

from outcry.exchange import core_state
from outcry.exchange.protocol import FEATURE_OF, FEATURES
from outcry.exchange.types.actions import Lifetime, SelfTrade, Side, Trigger
from outcry.node.execution.state import PACE, PARTICIPATION, UPGRADES
from outcry.node.upgrade.conversion import HANDOVER
from outcry.primitives.codec import Record
from outcry.primitives.sections import Form

PAGE = Path(__file__).resolve().parent.parent / "docs" / "internals" / "formats.md"
STATE = PAGE.with_name("state.txt")
REFERENCE = PAGE.parent.parent / "reference" / "records.md"
# These have records on the page that the exchange's state does not import.
MODULES = ("chat.message", "exchange.types.receipt", "node.sync.snapshots.signing", "node.node")
TEMPLATE = """\
# Records

`scripts/formats.py` writes this page from the code. [Formats](../internals/formats.md#records)
explains the notation, and has the other records.

## Actions

The payload of an envelope is an array of these actions. The records inside them follow.

```actions
{actions}
```

## Lengths of byte strings

A field of a fixed length has that length in all records, except where the table names the record.
Those of 36 bytes are CIDs.

| bytes | fields |
|---|---|
{lengths}

## Choices

```numbers
{numbers}
```
"""


def described(kind: type[Struct]) -> str:
    """A record as the page lists it."""
    tag = kind.__struct_config__.tag
    name = kind.__name__ if tag is None else f"{tag} {kind.__name__}"
    return f"{name}: {', '.join(kind.__struct_fields__)}".rstrip()


def actions() -> Iterator[str]:
    """What an envelope can ask for, by number; then what is in these."""
    for kind in sorted(FEATURE_OF, key=lambda kind: int(kind.__struct_config__.tag or 0)):
        yield described(kind)
    yield from _others(FEATURE_OF, set(FEATURE_OF))


def state(page: str) -> str:
    """The parts of a state in their order, each with its version and its record; then what is in
    these, but for what the page lists."""
    forms: list[Form[Any]] = [core_state.TIME, core_state.ACCOUNTS, core_state.BOOKS]
    forms += [feature.form for feature in FEATURES if feature.form is not None]
    forms += [UPGRADES, PARTICIPATION, PACE, HANDOVER]
    lines = [f"{form.name} {form.version}: {form.record.__name__}" for form in forms]
    listed = _listed(page)
    inside = _others([form.record for form in forms], set(FEATURE_OF))
    lines += [line for line in inside if line not in listed]
    return "".join(f"{line}\n" for line in lines)


def _listed(page: str) -> set[str]:
    records = re.findall(r"^```records\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    return set("".join(records).splitlines())


def _others(kinds: Iterable[type[Struct]], shown: set[type[Struct]]) -> Iterator[str]:
    """Records, and those in their fields, but for what is `shown` already."""
    for kind in chain.from_iterable(map(_inside, kinds)):
        if kind not in shown:
            shown.add(kind)
            yield described(kind)


def _inside(hint: Any) -> Iterator[type[Struct]]:
    """A record, and those in its fields."""
    if isinstance(hint, type) and issubclass(hint, Struct):
        yield hint
        for field in get_type_hints(hint, include_extras=True).values():
            yield from _inside(field)
    for part in get_args(hint):
        yield from _inside(part)


def numbers() -> Iterator[str]:
    """The values of the fields that name one of a few choices."""
    for kind in (Side, Lifetime, SelfTrade, Trigger):
        names = (f"{item.value} {item.name.lower().replace('_', ' ')}" for item in kind)
        yield f"{kind.__name__}: {', '.join(names)}"


def lengths(listed: set[str]) -> Iterator[str]:
    """A table's rows with the fixed lengths of byte strings in the `listed` records."""
    records: dict[str, dict[str, int]] = defaultdict(dict)
    for name in MODULES:
        import_module(f"outcry.{name}")
    known = {described(kind): kind for kind in _subclasses(Record)}
    assert listed <= set(known), f"no record in MODULES has these fields: {listed - set(known)}"
    for line in listed:
        for field, length in _fixed_lengths(known[line]):
            records[field][known[line].__name__] = length
    rows = defaultdict(set)
    for field, found in records.items():
        ((usual, _),) = Counter(sorted(found.values())).most_common(1)
        for name, length in found.items():
            article = "an" if name[0] in "AEIOU" else "a"
            rows[length].add(f"`{field}`" + (f" of {article} `{name}`" if length != usual else ""))
    for length, fields in sorted(rows.items()):
        yield f"| {length} | {', '.join(sorted(fields))} |"


def _subclasses(kind: type[Record]) -> Iterator[type[Record]]:
    for below in kind.__subclasses__():
        yield below
        yield from _subclasses(below)


def _fixed_lengths(kind: type[Record]) -> Iterator[tuple[str, int]]:
    for field, hint in get_type_hints(kind, include_extras=True).items():
        if get_origin(hint) is Annotated and get_args(hint)[0] is bytes:
            bounds = get_args(hint)[1]
            if bounds.min_length and bounds.min_length == bounds.max_length:
                yield field, bounds.min_length


def reference(page: str) -> str:
    """The text of records.md, which also covers the records that the `page` of formats lists."""
    return TEMPLATE.format(
        actions="\n".join(actions()),
        lengths="\n".join(lengths({*_listed(page), *actions()})),
        numbers="\n".join(numbers()),
    )


if __name__ == "__main__":
    REFERENCE.write_text(reference(PAGE.read_text()))
    STATE.write_text(state(PAGE.read_text()))
    print(f"{REFERENCE.name} and {STATE.name} are as the code")
