"""Write the TypeScript types of the API's answers, web/protocol/src/views/, from answers/*.py.

.venv/bin/python scripts/views.py
"""

import importlib
import inspect
import re
import textwrap
import types
from pathlib import Path
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

import msgspec

from outcry.answers.account_events import EventView

FOLDER = Path(__file__).resolve().parent.parent / "web" / "protocol" / "src" / "views"
LINE_CHARS_MAX = 100
MODULES = (
    "account_events", "accounts", "blocks", "chat", "directory", "loans", "margin_events",
    "markets", "node", "orders", "perpetuals", "pool_events", "settlement", "stake_events",
    "validators",
)  # fmt: skip
UNIONS = {
    "account_events": "EventView",
    "margin_events": "MarginEventView",
    "pool_events": "PoolEventView",
    "stake_events": "StakeEventView",
}
# Python has one type for all integers. These can pass 2^53, and come as text then.
AMOUNTS = frozenset(
    """absent bond bond_units bonded bonds bought cash closing collected company cost equity
    exposure fee free from_units fund funding held in_orders inflow initial maintenance margin
    margins needed next_volume opening outflow paid pots proceeds profit quote_volume realised
    reserved scale shared stake stake_wanted supply traders unbonding units value volume waiting
    withdrawable worth""".split()  # noqa: SIM905
)
EXCEPTIONS = {
    ("CandleView", "volume"),
    ("StatisticsView", "volume"),
    ("CollectedView", "validators"),
    *(("LendersView", name) for name in ("debts", "claim", "reserve", "owed", "index")),
    *(("PledgeView", name) for name in ("price", "on_sale", "bids", "ceiling")),
    *(("PledgeView", name) for name in ("add_surcharge", "take_out_surcharge")),
    *(("SaleView", name) for name in ("claim", "rewards", "surplus")),
    *(("SaleView", name) for name in ("reserve_loss", "lenders_loss")),
    ("SeizedView", "price"),
    ("RoundView", "debt"),
}
PLAIN = {str: "string", bool: "boolean", float: "number", type(None): "null", Any: "unknown"}


def spelled(shape: Any, integer: str, used: set[type]) -> str:
    """A Python type in TypeScript, with `integer` for `int`; the records in it go to `used`."""
    origin, parts = get_origin(shape), get_args(shape)
    if shape == list[EventView]:
        return "EventView[]"
    if origin is Annotated:
        for meta in parts[1:]:
            if words := (meta.extra_json_schema or {}).get("enum"):
                return " | ".join(f'"{word}"' for word in words)
        return spelled(parts[0], integer, used)
    if origin is Literal:
        return " | ".join(f'"{word}"' for word in parts)
    inner = [spelled(part, integer, used) for part in parts if part is not msgspec.UnsetType]
    if origin in (Union, types.UnionType):
        return " | ".join(inner)
    if origin is list:
        return f"({inner[0]})[]" if " | " in inner[0] else f"{inner[0]}[]"
    if origin is tuple:
        return f"[{', '.join(inner)}]"
    if origin is dict:
        return f"Record<{', '.join(inner)}>"
    if shape is int:
        return integer
    if shape in PLAIN:
        return PLAIN[shape]
    used.add(shape)
    return str(shape.__name__)


def alternatives(head: str, text: str, indent: str) -> list[str]:
    """`head` and a type on one line, or with one line for each alternative."""
    if len(line := f"{indent}{head} {text};") <= LINE_CHARS_MAX:
        return [line]
    lines = [indent + head, *(f"{indent}  | {part}" for part in text.split(" | "))]
    return [*lines[:-1], lines[-1] + ";"]


def comment(record: type) -> list[str]:
    """The first sentence of its documentation."""
    text = " ".join((record.__doc__ or "").split())
    lines = textwrap.wrap(re.split(r"(?<=\.) ", text)[0], LINE_CHARS_MAX - 7)
    if len(lines) <= 1:
        return [f"/** {line} */" for line in lines]
    return ["/**", *(f" * {line}" for line in lines), " */"]


def interface(record: type[msgspec.Struct], used: set[type]) -> list[str]:
    lines = [*comment(record), f"export interface {record.__name__} {{"]
    config = record.__struct_config__
    if config.tag is not None:
        lines.append(f'  {config.tag_field}: "{config.tag}";')
    hints = get_type_hints(record, include_extras=True)
    for field in msgspec.structs.fields(record):
        is_amount = (field.name in AMOUNTS) != ((record.__name__, field.name) in EXCEPTIONS)
        text = spelled(hints[field.name], "Units" if is_amount else "number", used)
        may_lack = field.default is msgspec.UNSET or (config.omit_defaults and not field.required)
        lines += alternatives(f"{field.encode_name}{'?' if may_lack else ''}:", text, "  ")
    return [*lines, "}", ""]


def imports(name: str, used: set[type]) -> list[str]:
    lines = []
    for other in MODULES:
        names = sorted(item.__name__ for item in used if item.__module__.endswith(f".{other}"))
        if other == name or not names:
            continue
        end = f'}} from "./{other}.ts";'
        if len(line := f"import type {{ {', '.join(names)} {end}") <= LINE_CHARS_MAX:
            lines.append(line)
        else:
            lines += ["import type {", *(f"  {item}," for item in names), end]
    return lines


def module_text(name: str) -> str:
    """The TypeScript of one module of `answers`."""
    module = importlib.import_module(f"outcry.answers.{name}")
    used: set[type] = set()
    body: list[str] = []
    for record in vars(module).values():
        is_own = inspect.isclass(record) and record.__module__ == module.__name__
        if is_own and issubclass(record, msgspec.Struct) and record.__name__ != "Refused":
            body += interface(record, used)
    if name in UNIONS:
        kinds = spelled(getattr(module, UNIONS[name]), "number", used)
        body += alternatives(f"export type {UNIONS[name]} =", kinds, "")
    head = imports(name, used)
    if any(re.search(r":.*\bUnits\b", line) for line in body):
        head.insert(0, 'import type { Units } from "../amounts.ts";')
    origin = f"// Written by scripts/views.py from answers/{name}.py, which explains the fields."
    parts = [origin, "\n".join(head), "\n".join(body).strip()]
    return "\n\n".join(part for part in parts if part) + "\n"


def files() -> dict[Path, str]:
    """What each file has to say."""
    return {FOLDER / f"{name}.ts": module_text(name) for name in MODULES}


if __name__ == "__main__":
    FOLDER.mkdir(exist_ok=True)
    for path, text in files().items():
        path.write_text(text)
