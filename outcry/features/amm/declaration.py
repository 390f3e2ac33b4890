"""The declaration of liquidity pools."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.cli import CliPart, Command, Heading
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.rules import RulesPart
from outcry.features.parts.types import TypesPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.amm import client, rules
    from outcry.features.amm.cli import convert, liquidity, remarks
    from outcry.features.amm.client import moving
    from outcry.features.amm.service import history, holdings, ledger, routes, statistics, tables
    from outcry.features.amm.types import actions
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    TypesPart(
        always_sealed=lambda: [actions.AddLiquidity, actions.Convert, actions.IncreaseLiquidity]
    ),
    RulesPart(classes=lambda: [rules.Amm, rules.Conversions, rules.Groups, rules.PositionResizing]),
    DataPart(
        tables=lambda: tables.TABLES,
        recorders=lambda: [history.LiquidityRecorder(), statistics.VolumeRecorder()],
        holding_sources=lambda: [holdings.PoolHoldings()],
        ledger_sources=lambda: [ledger.LiquiditySource()],
    ),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        namespace="liquidity",
        viewer=lambda: client.AmmViewer,
        trader=lambda: client.AmmTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("convert", Heading.TRADING, lambda: convert.app, through_vault=True),
            Command("liquidity", Heading.TRADING, lambda: liquidity.app, through_vault=True),
        ],
        balance_remarks=lambda: [remarks.liquidity_remark],
    ),
    requires=["listings", "pricing"],
)
