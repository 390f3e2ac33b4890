"""The declaration of cross-chain swaps."""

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
    from outcry.features.crosschain import client, rules
    from outcry.features.crosschain.cli import (
        chains,
        doctor,
        group,
        page_chains,
        remarks,
        solver,
        transfers,
        warnings,
    )
    from outcry.features.crosschain.client import moving
    from outcry.features.crosschain.service import (
        history,
        holdings,
        ledger,
        routes,
        service,
        tables,
    )
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(classes=lambda: [rules.Locks, rules.Crosschain]),
    DataPart(
        tables=lambda: tables.TABLES,
        recorders=lambda: [history.LockRecorder()],
        holding_sources=lambda: [holdings.LockHoldings()],
        ledger_sources=lambda: [ledger.SwapSource()],
    ),
    ServicePart(services=lambda: [service.CrosschainService]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(
        viewer=lambda: client.CrosschainViewer,
        trader=lambda: client.CrosschainTrader,
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("crosschain", Heading.TRADING, lambda: group.app),
            Command("solver", Heading.OPERATING, lambda: solver.app),
        ],
        balance_remarks=lambda: [remarks.lock_remark, remarks.bond_remark],
        wallet_remarks=lambda: [chains.chain_balances],
        node_warnings=lambda: [warnings.warnings_by_node],
        stored_warnings=lambda: [warnings.warnings_by_journal],
        chain_transfers=lambda: [transfers.transfer],
        page_listings=lambda: [page_chains.load_page_chains],
        doctor_checks=lambda: [doctor.check_other_chains],
    ),
    requires=["names", "pricing", "staking"],
)
