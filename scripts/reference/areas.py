"""The headings under which the reference groups things, by the module that declares them."""

from collections.abc import Callable, Iterable
from typing import TypeVar

T = TypeVar("T")

# In the order of the pages. A module belongs to the longest prefix that it has here.
AREAS = {
    "Node status and discovery": (
        "node.api.routes.meta node.api.routes.directory node.api.application node.directory"
    ),
    "Markets": "node.api.routes.markets node.api.routes.statistics features.listings",
    "Market data for aggregators": "features.marketdata",
    "Orders": "exchange.orders exchange.matching node.api.routes.orders node.api.routes.activity",
    "Envelopes": "node.orders node.api.routes.envelopes exchange.work primitives.sealing",
    "Accounts and money": (
        "exchange.money node.api.routes.accounts node.api.routes.offers "
        "node.api.routes.allowances node.api.routes.withdrawal_waits"
    ),
    "Holdings, risk and ledger": (
        "node.risk node.accounting node.api.routes.risk node.api.routes.worth "
        "node.api.routes.holdings node.api.routes.ledger"
    ),
    "Fees and paid services": "features.pricing node.api.routes.fees",
    "Actions and genesis": "exchange node.genesis",
    "Perpetual markets": "features.perpetuals",
    "Liquidity pools": "features.amm primitives.liquidity",
    "Private payments": "features.notes primitives.notes",
    "Loans": "features.loans",
    "Keepers": "features.keepers",
    "Funds": "features.funds",
    "Feeds": "features.feeds",
    "Outcome markets": "features.outcomes",
    "Proven markets": "features.proven",
    "Proven states": "features.states",
    "Cross-chain swaps": "features.crosschain",
    "Swaps and bots": "routing",
    "Marketplace": "features.marketplace features.moderation",
    "Credentials": "features.credentials",
    "Chat, names and calls": (
        "chat node.chat node.api.routes.chat features.names features.rooms features.calls"
    ),
    "Files": "node.files node.api.routes.files features.leases",
    "Staking and elections": "features.staking consensus.participation primitives.election",
    "Governance and tokens": "features.governance features.tokens exchange.governance",
    "Blocks and consensus": "consensus node.agreement node.execution node.api.routes.blocks",
    "Vault and settlement": (
        "settlement node.settlement node.alarms node.api.routes.settlement exchange.guard"
    ),
    "EVM chains": "evm primitives.evm",
    "Proofs": "privacy primitives.bn254",
    "Sign-in and GraphQL": "node.api.sign_in node.api.graphql",
    "HTTP and WebSocket": "node.api answers",
    "Other nodes": "p2p node.sync",
    "Storage": "storage node.history",
    "Running a node": "node",
    "SDK": "client talk",
    "Connector": "connector",
    "Command line": "cli",
    "Development networks": "devnet testing",
    "Encodings, texts and processes": "primitives",
}
_BY_PREFIX = {prefix: area for area, prefixes in AREAS.items() for prefix in prefixes.split()}


def area_of(module: str) -> str:
    """Return the heading for a module. A feature that has none above goes by its name."""
    parts = module.split(".")[1:]
    prefixes = (".".join(parts[:length]) for length in range(len(parts), 0, -1))
    known = next((_BY_PREFIX[prefix] for prefix in prefixes if prefix in _BY_PREFIX), None)
    return known or parts[:2][-1].capitalize()


def by_area(items: Iterable[T], module_of: Callable[[T], str]) -> dict[str, list[T]]:
    """Group items under their headings, in the order of the pages."""
    groups: dict[str, list[T]] = {area: [] for area in AREAS}
    for item in items:
        groups.setdefault(area_of(module_of(item)), []).append(item)
    return {area: found for area, found in groups.items() if found}
