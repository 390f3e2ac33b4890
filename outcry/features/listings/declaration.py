"""The declaration of listings."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.cli import CliPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.listings import client, rules, service
    from outcry.features.listings.cli import markets
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Listings]),
    DataPart(holding_sources=lambda: [service.ListingHoldings()]),
    ClientPart(trader=lambda: client.ListingsTrader),
    CliPart(market_commands=lambda: [markets.app]),
    requires=["names", "staking"],
)
