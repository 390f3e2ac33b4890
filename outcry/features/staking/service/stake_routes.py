"""Routes about ballots, commissions and delegations."""

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.staking.service.directory import Validators
from outcry.features.staking.service.electorate import Electorate
from outcry.features.staking.types import queries
from outcry.features.staking.types.errors import NoDelegation
from outcry.features.staking.types.queries import StakesQuery, ValidatorQuery
from outcry.features.staking.types.stake_responses import (
    AccountDelegations,
    StakingView,
    ValidatorStakes,
    ValidatorStakeView,
)
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed


def _electorate(node: NodeInterface) -> Electorate:
    if node.exchange.staking is None:
        raise NoDelegation
    return node.service(Validators).electorate()


async def read_staking(call: Call[Nothing, Nothing]) -> StakingView:
    """The terms and totals of staking. Errors: `NoDelegation`.

    In a network without staking, the routes below this path answer E992.
    """
    return _electorate(call.node).overview


async def list_stakes(call: Call[StakesQuery, Nothing]) -> ValidatorStakes:
    """A page of all validators. Errors: `NoDelegation`.

    Use this to find all validators. The `sort` by stake includes what is delegated, and `next` is
    the `offset` of the following page.
    """
    return _electorate(call.node).page(call.parameters)


async def read_stake(call: Call[ValidatorQuery, Nothing]) -> ValidatorStakeView:
    """One validator, by name or operator. Errors: `NoDelegation`, `NoSuchValidator`."""
    electorate = _electorate(call.node)
    return electorate.validator(call.node.service(Validators).registrant(call.parameters.who))


async def list_delegations(call: Call[AccountQuery, Nothing]) -> AccountDelegations:
    """An account's delegations."""
    if call.node.exchange.staking is None:
        return AccountDelegations([])
    return AccountDelegations(_electorate(call.node).delegations(unhexed(call.parameters.address)))


ROUTES = [
    Route.of(queries.STAKING, read_staking),
    Route.of(queries.STAKES, list_stakes),
    Route.of(queries.STAKE, read_stake),
    Route.of(queries.DELEGATIONS, list_delegations),
]
