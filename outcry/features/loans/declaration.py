"""The declaration of loans."""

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
    from outcry.features.loans import client, rules
    from outcry.features.loans.cli import exit_settle, exits, lend, loan
    from outcry.features.loans.client import moving
    from outcry.features.loans.rules import quotes
    from outcry.features.loans.service import holdings, ledger, routes, service
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Loans, quotes.Ceilings]),
    DataPart(
        holding_sources=lambda: [holdings.BidHoldings()],
        ledger_sources=lambda: [ledger.LiquidationSource()],
    ),
    ServicePart(services=lambda: [service.LoansService]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        viewer=lambda: client.LoansViewer,
        trader=lambda: client.LoansTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("lend", Heading.PRIVATE_MONEY, lambda: lend.app, through_vault=True),
            Command("loan", Heading.PRIVATE_MONEY, lambda: loan.app, through_vault=True),
            Command("exit-settle", Heading.EXITS, lambda: exit_settle.app),
        ],
        exit_holdings=lambda: [exits.find_loans],
    ),
    requires=["notes", "perpetuals", "staking"],
)
