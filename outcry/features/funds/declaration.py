"""The declaration of funds."""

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
    from outcry.features.funds import client, rules
    from outcry.features.funds.cli import devnet, exits
    from outcry.features.funds.cli import fund as cli_fund
    from outcry.features.funds.client import moving, terms
    from outcry.features.funds.service import (
        history,
        holdings,
        ledger,
        monitor,
        payments,
        routes,
        tables,
    )
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(
        classes=lambda: [
            rules.Funds,
            rules.FundTrades,
            rules.Treasury,
            rules.FundQueues,
            rules.TicketCancellations,
            rules.FundMotions,
        ]
    ),
    DataPart(
        tables=lambda: tables.TABLES,
        recorders=lambda: [history.ExpiredTicketRecorder(), payments.TicketPaymentRecorder()],
        holding_sources=lambda: [holdings.FundHoldings()],
        ledger_sources=lambda: [ledger.FundSource()],
    ),
    ServicePart(services=lambda: [monitor.FundMonitor]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        viewer=lambda: client.FundsViewer,
        trader=lambda: client.FundsTrader,
        sheet_readers=lambda: terms.READERS.items(),
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[Command("fund", Heading.PRIVATE_MONEY, lambda: cli_fund.app, through_vault=True)],
        devnet_commands=lambda: [devnet.app],
        exit_holdings=lambda: [exits.find_shares],
    ),
    requires=["amm", "notes", "pricing", "staking"],
)
