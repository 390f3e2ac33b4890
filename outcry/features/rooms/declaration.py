"""The declaration of community rooms."""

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
    from outcry.features.rooms import cli, client, rules
    from outcry.features.rooms.client import moving, terms
    from outcry.features.rooms.service import api, holdings, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Rooms]),
    DataPart(
        recorders=lambda: [service.RoomsRecorder()],
        holding_sources=lambda: [holdings.RoomHoldings()],
    ),
    ServicePart(services=lambda: [service.RoomsService]),
    ApiPart(routes=lambda: api.ROUTES, account_events=lambda: api.ACCOUNT_EVENTS),
    ClientPart(
        viewer=lambda: client.RoomsViewer,
        trader=lambda: client.RoomsTrader,
        sheet_readers=lambda: terms.READERS.items(),
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(commands=[Command("room", Heading.CHAT, lambda: cli.app, through_vault=True)]),
    requires=["names", "staking"],
)
