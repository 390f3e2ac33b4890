"""The declaration of outcome markets."""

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
    from outcry.features.outcomes import client, rules
    from outcry.features.outcomes.cli import group, remarks, votes
    from outcry.features.outcomes.client import moving, terms
    from outcry.features.outcomes.service import history, holdings, ledger, rooms, routes, tables
    from outcry.features.outcomes.types import actions, discussions
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    TypesPart(
        always_sealed=lambda: [actions.PlaceOutcome],
        closes_position=lambda order: not order.adds_risk(),
        subjects=lambda: [(actions.PlaceOutcome, "outcome", "outcome")],
        room_prefixes=lambda: [discussions.ROOM_PREFIX],
    ),
    RulesPart(classes=lambda: [rules.Outcomes]),
    DataPart(
        tables=lambda: tables.TABLES,
        recorders=lambda: [history.OutcomeRecorder()],
        holding_sources=lambda: [holdings.OutcomeHoldings()],
        ledger_sources=lambda: [ledger.OutcomeSource()],
    ),
    ServicePart(services=lambda: [rooms.OutcomeRooms]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        viewer=lambda: client.OutcomesViewer,
        trader=lambda: client.OutcomesTrader,
        sheet_readers=lambda: terms.READERS.items(),
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[Command("outcome", Heading.TRADING, lambda: group.app, through_vault=True)],
        vote_commands=lambda: [votes.app],
        balance_remarks=lambda: [remarks.outcome_remark],
    ),
    requires=["credentials", "feeds", "perpetuals", "pricing", "staking"],
)
