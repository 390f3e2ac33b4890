"""The declaration of the marketplace."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.features.parts.types import TypesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.marketplace import client, rules
    from outcry.features.marketplace.cli import remarks, shop
    from outcry.features.marketplace.client import moving, terms
    from outcry.features.marketplace.rules import featured
    from outcry.features.marketplace.service import discussions as service_discussions
    from outcry.features.marketplace.service import holdings, ledger, routes, service
    from outcry.features.marketplace.types import actions
    from outcry.features.marketplace.types import discussions as types_discussions
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    TypesPart(
        always_sealed=lambda: [actions.BuyItem],
        room_prefixes=lambda: [types_discussions.ROOM_PREFIX],
    ),
    RulesPart(classes=lambda: [rules.Marketplace, featured.Placements]),
    DataPart(
        holding_sources=lambda: [holdings.ShopHoldings()],
        ledger_sources=lambda: [ledger.EscrowSource()],
    ),
    ServicePart(services=lambda: [service.CatalogService, service_discussions.Discussions]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        viewer=lambda: client.MarketplaceViewer,
        trader=lambda: client.MarketplaceTrader,
        sheet_readers=lambda: terms.READERS.items(),
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[Command("shop", Heading.TRADING, lambda: shop.app)],
        balance_remarks=lambda: [remarks.escrow_remark],
    ),
    requires=["amm", "credentials", "leases", "names", "pricing", "staking"],
)
