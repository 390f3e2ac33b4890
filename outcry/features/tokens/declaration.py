"""The declaration of later tokens."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.tokens import cli, client
    from outcry.features.tokens.rules import admission, perpetuals
    from outcry.features.tokens.service import routes, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [admission.Tokens, perpetuals.PerpetualListings]),
    ServicePart(services=lambda: [service.TokensService]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.TokensViewer, trader=lambda: client.TokensTrader),
    CliPart(commands=[Command("token", Heading.TRADING, lambda: cli.app)]),
    requires=["listings", "perpetuals"],
)
