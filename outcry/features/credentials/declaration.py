"""The declaration of credentials."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.credentials import client, rules
    from outcry.features.credentials.cli import doctor, holder, issuer
    from outcry.features.credentials.service import routes, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Credentials, rules.Restrictions]),
    ServicePart(services=lambda: [service.CredentialsService]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.CredentialsViewer, trader=lambda: client.CredentialsTrader),
    CliPart(
        commands=[
            Command("credential", Heading.TRADING, lambda: holder.app),
            Command("issuer", Heading.NETWORKS, lambda: issuer.app),
        ],
        doctor_checks=lambda: [doctor.check_credentials],
    ),
    requires=["amm", "leases", "listings", "pricing", "rooms"],
)
