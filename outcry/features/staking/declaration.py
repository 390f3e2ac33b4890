"""The declaration of staking."""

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
    from outcry.features.staking import client
    from outcry.features.staking.cli import evidence, remarks, score, stake, validator, vote
    from outcry.features.staking.client import moving, terms
    from outcry.features.staking.rules import (
        admission,
        checks,
        commissions,
        convictions,
        delegations,
        elections,
        parameters,
        pause_votes,
        payouts,
        stakes,
        trees,
    )
    from outcry.features.staking.service import (
        account_events,
        attesting,
        directory,
        holdings,
        ledger,
        routes,
        service,
    )
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    RulesPart(
        classes=lambda: [
            stakes.Staking,
            convictions.Convictions,
            pause_votes.PauseVotes,
            admission.ValidatorAdmission,
            checks.Checks,
            elections.Elections,
            delegations.Delegations,
            payouts.Payouts,
            commissions.Commissions,
            parameters.StakingParameters,
            trees.ValidatorTrees,
        ]
    ),
    DataPart(
        holding_sources=lambda: [holdings.StakeHoldings(), holdings.DelegationHoldings()],
        ledger_sources=lambda: [ledger.StakeSource()],
    ),
    ServicePart(
        services=lambda: [directory.Validators, service.StakingService, attesting.Attesting]
    ),
    ApiPart(routes=lambda: routes.ROUTES, account_events=lambda: account_events.ACCOUNT_EVENTS),
    ClientPart(
        namespace="validators",
        viewer=lambda: client.StakingViewer,
        trader=lambda: client.StakingTrader,
        sheet_readers=lambda: terms.READERS.items(),
        planners=lambda: moving.PLANNERS,
    ),
    CliPart(
        commands=[
            Command("validator", Heading.VALIDATING, lambda: validator.app, through_vault=True),
            Command("stake", Heading.VALIDATING, lambda: stake.app, through_vault=True),
            Command("score", Heading.VALIDATING, lambda: score.app),
            Command("vote", Heading.VALIDATING, lambda: vote.app),
            Command("evidence", Heading.VALIDATING, lambda: evidence.app),
        ],
        balance_remarks=lambda: [remarks.delegation_remark],
    ),
)
