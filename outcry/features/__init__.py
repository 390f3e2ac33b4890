"""The capabilities of the exchange beyond accounts, money and spot orders: one folder each.

    declaration("loans").requires     # from `features.parts`

A feature's `declaration.py` has its `FEATURE`, which is all that the core knows of it.
Its code is in up to six modules or packages, whose names decide what they may import:

types    actions, events, errors, queries and their responses
rules    its part of the state machine; no I/O
lib      code that node and SDK share, such as a wallet or the making of proofs
service  its part of a node
client   its namespace in the SDK
cli      its commands

Proven states also run without any node, so `states` has further ones, which the core does not load:
`settlement` has its contracts, `holder` the trader's side, and `operator` the standalone operator.
docs/architecture.md walks through adding a feature.
"""

from importlib import import_module
from importlib.util import find_spec
from types import ModuleType
from typing import Final, Literal, get_args

FeatureName = Literal[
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
]

NAMES: Final[tuple[FeatureName, ...]] = get_args(FeatureName)

Layer = Literal["types", "rules", "lib", "service", "client", "cli"]


def load(feature: FeatureName, layer: Layer) -> ModuleType | None:
    """Import a feature's code for one layer, for tools that inspect it; None if it has none."""
    name = f"{__name__}.{feature}.{layer}"
    return None if find_spec(name) is None else import_module(name)


def class_name(feature: FeatureName) -> str:
    """A feature's name as its classes spell it: "FlashLoans" for "flash_loans"."""
    return feature.title().replace("_", "")
