"""The declaration of private payments."""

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
    from outcry.features.notes import client, rules
    from outcry.features.notes.cli import devnet, doctor, exits, private
    from outcry.features.notes.client import moving
    from outcry.features.notes.rules import key_lease
    from outcry.features.notes.service import account_events, ledger, routes, service, settings
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Notes, key_lease.KeyLease]),
    DataPart(
        settings=lambda: [("pool", settings.PoolSection)],
        ledger_sources=lambda: [ledger.ShieldingSource()],
    ),
    ServicePart(services=lambda: [service.Pool]),
    ApiPart(routes=lambda: routes.ROUTES, account_events=lambda: account_events.ACCOUNT_EVENTS),
    ClientPart(
        viewer=lambda: client.NotesViewer,
        trader=lambda: client.NotesTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("private", Heading.PRIVATE_MONEY, lambda: private.app, through_vault=True)
        ],
        devnet_commands=lambda: [devnet.app],
        doctor_checks=lambda: [doctor.check_pool],
        exit_holdings=lambda: [exits.find_notes],
        exit_kit_files=lambda: [exits.keep_keys],
    ),
    requires=["leases"],
)
