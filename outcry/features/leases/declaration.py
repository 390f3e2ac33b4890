"""The declaration of leases."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.leases import client, rules
    from outcry.features.leases.service import account_events, ledger, routes, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Leases]),
    DataPart(ledger_sources=lambda: [ledger.LeaseSource()]),
    ServicePart(services=lambda: [service.LeasesService]),
    ApiPart(routes=lambda: routes.ROUTES, account_events=lambda: account_events.ACCOUNT_EVENTS),
    ClientPart(viewer=lambda: client.LeasesViewer, trader=lambda: client.LeasesTrader),
    requires=["staking"],
)
