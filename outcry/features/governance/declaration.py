"""The declaration of governance."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.features.parts.types import TypesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.governance import client, rules, service
    from outcry.features.governance.cli import notices, votes
    from outcry.features.governance.types import discussions
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    TypesPart(room_prefixes=lambda: [discussions.ROOM_PREFIX]),
    RulesPart(classes=lambda: [rules.Governance]),
    ServicePart(services=lambda: [service.GovernanceService]),
    ApiPart(routes=lambda: service.ROUTES),
    ClientPart(viewer=lambda: client.GovernanceViewer, trader=lambda: client.GovernanceTrader),
    CliPart(vote_commands=lambda: [votes.app], market_remarks=lambda: [notices.pending_changes]),
)
