"""The declaration of proven markets."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.service import ServicePart
from outcry.features.parts.types import TypesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.proven import client, rules
    from outcry.features.proven.cli import doctor, group, notices, remarks, warnings
    from outcry.features.proven.client import moving
    from outcry.features.proven.rules import abandonment, allowances, head
    from outcry.features.proven.service import (
        channels,
        holdings,
        ledger,
        recorder,
        routes,
        settings,
        tables,
        topics,
    )
    from outcry.features.proven.service.duties import service
    from outcry.features.proven.types import actions
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    TypesPart(always_sealed=lambda: [actions.PlaceProven]),
    RulesPart(
        classes=lambda: [
            rules.Proven,
            allowances.ProvenAllowances,
            abandonment.ProvenAbandonment,
            head.ProvenHead,
        ]
    ),
    DataPart(
        settings=lambda: [("proven", settings.ProvenSection)],
        tables=lambda: tables.TABLES,
        recorders=lambda: [recorder.ProvenRecorder()],
        holding_sources=lambda: [holdings.ProvenHoldings()],
        ledger_sources=lambda: [ledger.ProvenSource()],
    ),
    ServicePart(services=lambda: [service.ProvenDuties]),
    ApiPart(
        routes=lambda: routes.ROUTES,
        topics=lambda: topics.TOPICS,
        channels=lambda: channels.CHANNELS,
    ),
    ClientPart(
        viewer=lambda: client.ProvenViewer,
        trader=lambda: client.ProvenTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[Command("proven", Heading.TRADING, lambda: group.app)],
        balance_remarks=lambda: [remarks.proven_remark],
        market_remarks=lambda: [notices.proven_markets],
        node_warnings=lambda: [warnings.void_entries],
        doctor_checks=lambda: [doctor.check_proven],
    ),
    requires=["states"],
)
