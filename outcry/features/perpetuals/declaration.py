"""The declaration of perpetual futures."""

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
    from outcry.features.perpetuals import client
    from outcry.features.perpetuals.cli import devnet, doctor, margin, markets, position, remarks
    from outcry.features.perpetuals.cli import oracle as cli_oracle
    from outcry.features.perpetuals.client import moving
    from outcry.features.perpetuals.rules import atomic_orders, feature
    from outcry.features.perpetuals.rules import oracle as rules_oracle
    from outcry.features.perpetuals.service import (
        account_events,
        channels,
        fills,
        holdings,
        index_prices,
        ledger,
        margin_history,
        routes,
        service,
        settings,
        tables,
        topics,
    )
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(
        classes=lambda: [rules_oracle.Oracle, feature.Perpetuals, atomic_orders.AtomicOrders]
    ),
    DataPart(
        settings=lambda: [("oracle", settings.OracleSection)],
        tables=lambda: tables.TABLES,
        recorders=lambda: [
            margin_history.MarginRecorder(),
            margin_history.BackstopRecorder(),
            index_prices.IndexPriceRecorder(),
            index_prices.PriceRecorder(),
        ],
        holding_sources=lambda: [holdings.MarginHoldings()],
        ledger_sources=lambda: [ledger.MarginSource()],
    ),
    ServicePart(services=lambda: [service.PerpetualsService]),
    ApiPart(
        routes=lambda: routes.ROUTES,
        topics=lambda: topics.TOPICS,
        channels=lambda: channels.CHANNELS,
        account_events=lambda: account_events.ACCOUNT_EVENTS,
        fill_sources=lambda: [fills.PositionFills()],
    ),
    ClientPart(
        viewer=lambda: client.PerpetualsViewer,
        trader=lambda: client.PerpetualsTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("position", Heading.TRADING, lambda: position.app, through_vault=True),
            Command("margin", Heading.TRADING, lambda: margin.app, through_vault=True),
            Command("oracle", Heading.REPORTS, lambda: cli_oracle.app),
        ],
        market_commands=lambda: [markets.app],
        devnet_commands=lambda: [devnet.app],
        balance_remarks=lambda: [remarks.margin_remark],
        doctor_checks=lambda: [doctor.check_oracle],
    ),
    requires=["listings", "notes"],
)
