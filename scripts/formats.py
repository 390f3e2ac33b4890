"""Writes the actions into docs/internals/formats.md, and the state into state.txt beside it.

.venv/bin/python scripts/formats.py
"""

import re
from collections.abc import Iterable, Iterator
from itertools import chain
from pathlib import Path
from typing import Any, get_args, get_type_hints

from msgspec import Struct

from outcry.exchange import core_state
from outcry.exchange.protocol import FEATURE_OF, FEATURES
from outcry.node.execution.state import PACE, PARTICIPATION, UPGRADES
from outcry.node.upgrade.conversion import HANDOVER
from outcry.primitives.sections import Form

PAGE = Path(__file__).resolve().parent.parent / "docs" / "internals" / "formats.md"
STATE = PAGE.with_name("state.txt")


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
    records = re.findall(r"^```records\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    listed = set("".join(records).splitlines())
    inside = _others([form.record for form in forms], set(FEATURE_OF))
    lines += [line for line in inside if line not in listed]
    return "".join(f"{line}\n" for line in lines)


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


def written(page: str) -> str:
    """The page with its actions as the code has them."""
    block = "```actions\n" + "".join(f"{line}\n" for line in actions()) + "```"
    page, count = re.subn(
        r"```actions\n.*?^```", lambda _: block, page, flags=re.DOTALL | re.MULTILINE
    )
    assert count == 1, f"docs/internals/formats.md has {count} blocks of actions"
    return page


if __name__ == "__main__":
    PAGE.write_text(written(PAGE.read_text()))
    STATE.write_text(state(PAGE.read_text()))
    print(f"{PAGE.name} and {STATE.name} are as the code")
