"""The capabilities of the exchange beyond accounts, money and spot orders: one folder each.

    routes = features.declared("service", "ROUTES")

A feature has up to six parts with fixed names, each a module or a package:

types    actions, events, errors, queries and their responses
rules    its part of the state machine, which a version in `exchange.protocol` lists; no I/O
lib      code that node and SDK share, such as a wallet or the making of proofs
service  its part of a node: `SERVICES`, `RECORDERS`, `ROUTES`, `CHANNELS`, `ACCOUNT_EVENTS`, and
         `TABLES` in its module `tables`
client   its namespace in the SDK: `LoansViewer` and `LoansTrader` for `loans`
cli      its `COMMANDS`

`REQUIRES` in a feature's `__init__.py` names the features that its types and rules import. These
dependencies have no cycle.

Each layer loads only its own part. Proven states also run without any node, so `states` has further
parts, which the core does not load. docs/architecture.md walks through adding a feature.
"""

from collections.abc import Iterator
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import find_spec
from types import ModuleType
from typing import Any, Final, Literal

NAMES: Final = (
    "perpetuals",
    "notes",
    "loans",
    "listings",
    "amm",
    "funds",
    "tokens",
    "staking",
    "leases",
    "keepers",
    "names",
    "rooms",
    "calls",
    "pricing",
    "credentials",
    "marketplace",
    "moderation",
    "crosschain",
    "states",
    "proven",
    "marketdata",
    "governance",
    "feeds",
    "outcomes",
)

Part = Literal["types", "rules", "lib", "service", "client", "cli"]


def load(feature: str, part: Part) -> ModuleType | None:
    """Import one part of a feature; None if the feature has no such part."""
    if feature not in NAMES:
        raise LookupError(f"NAMES in features/__init__.py lacks {feature!r}")
    name = f"{__name__}.{feature}.{part}"
    return None if find_spec(name) is None else import_module(name)


def class_name(feature: str) -> str:
    """A feature's name as its classes spell it: "FlashLoans" for "flash_loans"."""
    return feature.title().replace("_", "")


def declared(part: Part, name: str) -> list[Any]:
    """The items of the lists called `name` in this part of all features."""
    return [item for feature in NAMES for item in getattr(load(feature, part), name, ())]


def submodules(part: Part, name: str) -> Iterator[ModuleType]:
    """Import `<part>.<name>` of the features that have it, and no part of any other feature."""
    for feature in NAMES:
        package = find_spec(f"{__name__}.{feature}.{part}")
        if package and PathFinder.find_spec(name, package.submodule_search_locations or []):
            yield import_module(f"{package.name}.{name}")


def type_modules(feature: str) -> Iterator[ModuleType]:
    """Import all modules of a feature's types."""
    from pkgutil import iter_modules

    types = load(feature, "types")
    if types is not None:
        yield types
        for module in iter_modules(getattr(types, "__path__", [])):
            yield import_module(f"{types.__name__}.{module.name}")
