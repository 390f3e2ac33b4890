"""The declaration of moderation."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.moderation import client, rules
    from outcry.features.moderation.service import declining, routes, screening
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Moderation, rules.LeaseDeclines]),
    ServicePart(services=lambda: [screening.ListingScreen, declining.Declining]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.ModerationViewer, trader=lambda: client.ModerationTrader),
    requires=["leases", "marketplace"],
)
