"""The declaration of feeds."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.feeds import client, rules
    from outcry.features.feeds.cli import doctor, group, votes
    from outcry.features.feeds.service import history, proofs, reporting, routes, settings, tables
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Feeds]),
    DataPart(
        settings=lambda: [("feeds", settings.FeedsSection)],
        tables=lambda: tables.TABLES,
        recorders=lambda: [history.FeedRecorder()],
    ),
    ServicePart(services=lambda: [proofs.FeedProofs, reporting.FeedReporter]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.FeedsViewer, trader=lambda: client.FeedsTrader),
    CliPart(
        commands=[Command("feed", Heading.REPORTS, lambda: group.app)],
        vote_commands=lambda: [votes.app],
        doctor_checks=lambda: [doctor.check_feeds],
    ),
    requires=["perpetuals"],
)
