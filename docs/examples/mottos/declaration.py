"""The declaration of mottos."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.mottos import cli, client, rules
    from outcry.features.mottos.service import recorder, routes, tables
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Mottos]),
    DataPart(tables=lambda: tables.TABLES, recorders=lambda: [recorder.MottoRecorder()]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.MottosViewer, trader=lambda: client.MottosTrader),
    CliPart(commands=[Command("motto", Heading.CHAT, lambda: cli.app, through_vault=True)]),
)
