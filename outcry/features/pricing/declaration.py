"""The declaration of service prices."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.pricing import client, rules
    from outcry.features.pricing.cli import fees
    from outcry.features.pricing.rules import reference_prices
    from outcry.features.pricing.service import (
        downloads,
        ledger,
        payments,
        premium,
        routes,
        settings,
        tables,
    )
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(
        classes=lambda: [
            rules.Pricing,
            rules.PaidLeases,
            rules.DownloadCredits,
            rules.Budgets,
            reference_prices.ReferencePrices,
        ]
    ),
    DataPart(
        settings=lambda: [("downloads", settings.DownloadsSection)],
        tables=lambda: tables.TABLES,
        recorders=lambda: [payments.PaymentsRecorder()],
        ledger_sources=lambda: [ledger.ServiceSource()],
    ),
    ServicePart(services=lambda: [premium.PremiumChat, downloads.DownloadMeter]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.PricingViewer, trader=lambda: client.PricingTrader),
    CliPart(fees_commands=lambda: [fees.app]),
    requires=["leases", "perpetuals", "staking"],
)
