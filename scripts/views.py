"""Writes the TypeScript that follows from the Python types, into web/protocol/src/views/.

responses.ts  the API's responses, and the events of an account's stream
queries.ts    a function for each query that a feature declares
encoders.ts   the tag of each action, and a function that encodes it
version.ts    the version of the protocol

`scripts/generate` runs this.
"""

import json
import re
import types
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from types import ModuleType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

import msgspec
from msgspec import inspect

from outcry import features
from outcry.answers import account_events
from outcry.answers.queries import Query
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events import AccountEvent
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

FOLDER = Path(__file__).resolve().parent.parent / "web" / "protocol" / "src" / "views"
HEAD = "// Written by scripts/views.py from the Python types, which explain the fields.\n\n"
# `AMOUNTS` and `EXCEPTIONS` were checked against these. All integers of other modules are `Units`.
CLASSIFIED = (
    "answers.account_events", "answers.accounts", "answers.activity", "answers.blocks",
    "answers.chat", "answers.directory", "answers.history", "answers.markets", "answers.node",
    "answers.orders", "answers.settlement",
    "features.loans.types.responses", "features.notes.types.event_views",
    "features.perpetuals.types.event_views", "features.perpetuals.types.responses",
    "features.staking.types.event_views", "features.staking.types.responses",
)  # fmt: skip
WITH_QUERIES = ("holdings", "ledger")  # the modules of `answers` that declare queries
UNIONS = ("EventView", "MarginEventView", "PoolEventView", "StakeEventView")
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
    *(("OutflowLimitView", name) for name in ("day_units", "available", "small_units", "queued")),
    ("VaultWindowView", "instant_units"),
    ("SeizedView", "price"),
    ("RoundView", "debt"),
}
PLAIN = {str: "string", bool: "boolean", float: "number", type(None): "null", Any: "unknown"}


def spelled(shape: Any, integer: str, used: set[type]) -> str:
    """A Python type in TypeScript, with `integer` for `int`; the records in it go to `used`."""
    origin, parts = get_origin(shape), get_args(shape)
    if shape == list[account_events.EventView]:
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


def comment(text: str | None) -> str:
    """The first sentence of a docstring, as a line of JSDoc."""
    sentence = re.split(r"(?<=\.) ", " ".join((text or "").split()))[0]
    return f"/** {sentence} */\n" if sentence else ""


def camel_case(name: str) -> str:
    """A name in capitals with underscores, or that of a class, as that of a function."""
    name = name.title().replace("_", "") if name.isupper() else name
    return name[0].lower() + name[1:]


def fields(record: type[msgspec.Struct]) -> Iterator[tuple[msgspec.structs.FieldInfo, Any]]:
    """The fields of a record, each with its full type."""
    hints = get_type_hints(record, include_extras=True)
    return ((field, hints[field.name]) for field in msgspec.structs.fields(record))


def interface(record: type[msgspec.Struct], used: set[type]) -> str:
    config, lines = record.__struct_config__, []
    is_classified = record.__module__.removeprefix("outcry.") in CLASSIFIED
    if config.tag is not None:
        lines.append(f'  {config.tag_field}: "{config.tag}";\n')
    for field, hint in fields(record):
        is_amount = (field.name in AMOUNTS) != ((record.__name__, field.name) in EXCEPTIONS)
        text = spelled(hint, "Units" if is_amount or not is_classified else "number", used)
        may_lack = field.default is msgspec.UNSET or (config.omit_defaults and not field.required)
        lines.append(f"  {field.encode_name}{'?' * may_lack}: {text};\n")
    return f"{comment(record.__doc__)}export interface {record.__name__} {{\n{''.join(lines)}}}\n"


def event_fields() -> str:
    """The `fields` of the events that the stream publishes as `other`, by their `name`."""
    lines = []
    for name, kind in sorted(AccountEvent.kinds().items()):
        texts = [
            published(field)
            for field in inspect.type_info(kind).fields
            if field.name not in AccountEvent.__struct_fields__
        ]
        lines.append(f"{comment(kind.__doc__)}{name}: {{ {'; '.join(texts)} }};\n")
    return f"export interface EventFields {{\n{''.join(lines)}}}\n"


def published(field: inspect.Field) -> str:
    """An event's field on the stream: a market is its symbol, and None is left out."""
    kinds = {inspect.IntType: "Units", inspect.BoolType: "boolean"}
    is_optional = isinstance(field.type, inspect.UnionType)
    kind = field.type.types[0] if is_optional else field.type
    text = "string" if field.name == "market" else kinds.get(type(kind), "string")
    return f"{field.name}{'?' * is_optional}: {text}"


def type_modules(feature: features.FeatureName) -> list[ModuleType]:
    """All modules of a feature's types."""
    types = features.load(feature, "types")
    if types is None:
        return []
    inner = iter_modules(getattr(types, "__path__", []))
    return [types, *(import_module(f"{types.__name__}.{module.name}") for module in inner)]


def declared_queries() -> list[tuple[str, str, Query[Any]]]:
    """Each query with its feature or its module of `answers`, and its name."""
    core = [(name, import_module(f"outcry.answers.{name}")) for name in WITH_QUERIES]
    others = [(name, module) for name in features.NAMES for module in type_modules(name)]
    found = {
        query: (feature, name)
        for feature, module in (*core, *others)
        for name, query in vars(module).items()
        if isinstance(query, Query)
    }
    return [(*names, query) for query, names in found.items()]


def responses() -> str:
    wanted = {query.response for *_, query in declared_queries()}
    unions = {}
    for module in (import_module(f"outcry.{name}") for name in CLASSIFIED):
        own = [item for item in vars(module).values() if isinstance(item, msgspec.StructMeta)]
        wanted |= {item for item in own if item.__module__ == module.__name__}
        unions |= {name: vars(module)[name] for name in UNIONS if name in vars(module)}
    texts: dict[type, str] = {}
    while missing := wanted - texts.keys():
        texts |= {record: interface(record, wanted) for record in missing}
    parts = sorted(text for record, text in texts.items() if record.__name__ != "Refused")
    parts += [f"export type {name} = {spelled(unions[name], '', set())};\n" for name in UNIONS]
    return "\n".join(['import type { Units } from "../amounts.ts";\n', *parts, event_fields()])


def queries() -> str:
    by_feature: dict[str, list[str]] = {}
    for feature, name, query in declared_queries():
        given = [
            f"{field.encode_name}{'?' * (not field.required)}: {spelled(hint, 'Units', set())}"
            for field, hint in fields(query.parameters)
        ]
        is_needed = any(field.required for field, _ in fields(query.parameters))
        parameters = f"{{ {'; '.join(given)} }}{'' if is_needed else ' = {}'}"
        call = f'query<views.{query.response.__name__}>(api, "{query.path}", parameters)'
        by_feature.setdefault(feature, []).append(
            f"{comment(query.summary)}{camel_case(name)}: "
            f"(api: Api, parameters: {parameters}) => {call},\n"
        )
    imports = """import type { Units } from "../amounts.ts";
import type { Api } from "../api.ts";
import { query } from "../features.ts";
import type * as views from "./responses.ts";
"""
    parts = [f"export const {name} = {{\n{''.join(rows)}}};\n" for name, rows in by_feature.items()]
    return "\n".join([imports, *parts])


def encoded(kind: inspect.Type) -> str:
    """The type of an action's field, as the codec takes it."""
    if isinstance(kind, inspect.Metadata):
        return encoded(kind.type)
    if isinstance(kind, inspect.UnionType):
        return " | ".join(dict.fromkeys(map(encoded, kind.types)))
    if isinstance(kind, inspect.ListType):
        return f"readonly ({encoded(kind.item_type)})[]"
    if isinstance(kind, inspect.LiteralType):
        return " | ".join(map(json.dumps, kind.values))
    if isinstance(kind, inspect.StructType) and not isinstance(kind.tag, int):
        tag = [] if kind.tag is None else [f"tag: {json.dumps(kind.tag)}"]
        named = [f"{one.name}: {encoded(one.type)}" for one in kind.fields]
        return f"readonly [{', '.join(tag + named)}]"
    return {
        inspect.IntType: "number | bigint",
        inspect.EnumType: "number",
        inspect.StrType: "string",
        inspect.BytesType: "Uint8Array",
        inspect.BoolType: "boolean",
        inspect.NoneType: "null",
    }.get(type(kind), "readonly Value[]")


def value(field: inspect.Field) -> str:
    """A parameter as the codec takes it, which refuses a number below 0 unless it is `Signed`."""
    is_signed = isinstance(field.type, inspect.IntType) and (field.type.ge or 0) < 0
    return f"new Signed({field.name}_)" if is_signed else f"{field.name}_"


def encoder(action: type[Action]) -> str:
    own = inspect.type_info(action).fields
    parameters = ", ".join(f"{field.name}_: {encoded(field.type)}" for field in own)
    values = ", ".join([str(action.__struct_config__.tag), *map(value, own)])
    name = camel_case(action.__name__)
    function = f"export const {name} = ({parameters}): readonly Value[] => [{values}];\n"
    return comment(action.__doc__) + function


def encoders() -> str:
    tags = [f"  {camel_case(one.__name__)}: {one.__struct_config__.tag},\n" for one in FEATURE_OF]
    kinds = f"export const KIND = {{\n{''.join(tags)}}} as const;\n"
    return "\n".join(
        ['import { Signed, type Value } from "../codec.ts";\n', kinds, *map(encoder, FEATURE_OF)]
    )


def version() -> str:
    return f"export const PROTOCOL_VERSION = {PROTOCOL_VERSION};\n"


def files() -> dict[Path, str]:
    """What each file has to say."""
    parts = (responses, queries, encoders, version)
    return {FOLDER / f"{part.__name__}.ts": HEAD + part() for part in parts}


if __name__ == "__main__":
    FOLDER.mkdir(exist_ok=True)
    for path, text in files().items():
        path.write_text(text)
