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
    found = node.service(Validators).electorate()
    if found is None:
        raise NoDelegation
    return found


async def read_staking(call: Call[Nothing, Nothing]) -> StakingView:
    """The terms and totals of staking. Errors: `NoDelegation`."""
    return _electorate(call.node).overview


async def list_stakes(call: Call[StakesQuery, Nothing]) -> ValidatorStakes:
    """A page of all validators. Errors: `NoDelegation`."""
    return _electorate(call.node).page(call.parameters)


async def read_stake(call: Call[ValidatorQuery, Nothing]) -> ValidatorStakeView:
    """One validator, by name or operator. Errors: `NoDelegation`, `NoSuchValidator`."""
    electorate = _electorate(call.node)
    return electorate.validator(call.node.service(Validators).registrant(call.parameters.who))


async def list_delegations(call: Call[AccountQuery, Nothing]) -> AccountDelegations:
    """An account's delegations."""
    electorate, address = call.node.service(Validators).electorate(), call.parameters.address
    return AccountDelegations(electorate.delegations(unhexed(address)) if electorate else [])


ROUTES = [
    Route.of(queries.STAKING, read_staking),
    Route.of(queries.STAKES, list_stakes),
    Route.of(queries.STAKE, read_stake),
    Route.of(queries.DELEGATIONS, list_delegations),
]
