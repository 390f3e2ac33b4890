"""The declaration of names."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.rules import RulesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.names import client, rules
    from outcry.features.names.service import api
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Names]),
    ApiPart(routes=lambda: api.ROUTES, account_events=lambda: api.ACCOUNT_EVENTS),
    ClientPart(viewer=lambda: client.NamesViewer, trader=lambda: client.NamesTrader),
)
