"""Responses about ballots, commissions and delegations.

Stakes are in units of the stake token, scores and qualities in parts of 10**9.
"""

from typing import Annotated, Literal

import msgspec

from outcry.answers.texts import Hex20, one_of
from outcry.features.staking.types.responses import State, UnbondingView

Role = Literal["voter", "attester"]


class StakingRewardView(msgspec.Struct, frozen=True):
    """Rewards in one token."""

    token: int
    units: int


class StakingView(msgspec.Struct, frozen=True):
    """The terms and totals of staking.

    stake      the operators' own; `delegated` comes on top
    idle_ppm   the part of all ballots' weight that backed no winner in the last election
    rewards    what all stake could have earned in the last epoch, which lasted `period_ms`
    yield_ppm  a year of those rewards, before commissions and misses; only the stake token counts

    Unbonding lasts for `unbonding_ms`, and for `unbonding_epochs` at the least.
    """

    epoch: int
    time_ms: int
    stake_token: str
    seats: int
    voters: int
    validators: int
    stake: int
    delegated: int
    idle_ppm: int
    stake_min: int
    delegation_min: int
    unbonding_ms: int
    unbonding_epochs: int
    rewards: list[StakingRewardView]
    period_ms: int
    yield_ppm: int


class PendingCommissionView(msgspec.Struct, frozen=True):
    """A commission that applies from the first epoch that begins at `from_ms` or later."""

    commission_ppm: int
    from_ms: int


class BallotChoiceView(msgspec.Struct, frozen=True):
    """A validator that a ballot approves. Its `name` is empty if it is no longer registered."""

    operator: Hex20
    name: str


class ValidatorStakeView(msgspec.Struct, frozen=True):
    """A validator with its stake, pay and ballot.

    quality      of its duties or checks in the last epoch in which it had any; null before that
    backing_ppm  the part of all ballots' weight that elected it; 0 if it has not won
    power_ppm    its part of the votes in this epoch
    yield_ppm    a delegator's in a year, at this quality and commission; see `StakingView`
    reward_ppm   its part of an epoch's rewards at this quality, with its delegators
    has_ballot   false while `ballot` is the default: itself and the founders
    backs_voter  whether the ballot approves a voter or a winner; if not, its stake earns nothing
    """

    operator: Hex20
    name: str
    role: Annotated[str, one_of(Role)]
    status: Annotated[str, one_of(State)]
    score: int
    quality: int | None
    stake: int
    delegated: int
    delegators: int
    backing_ppm: int
    power_ppm: int
    commission_ppm: int
    pending_commission: PendingCommissionView | None
    yield_ppm: int
    reward_ppm: int
    ballot: list[BallotChoiceView]
    has_ballot: bool
    backs_voter: bool

    @property
    def stands(self) -> bool:
        """Whether it stands for a seat, which it does if its ballot approves itself."""
        return any(choice.operator == self.operator for choice in self.ballot)


class ValidatorStakes(msgspec.Struct, frozen=True):
    """A page of the `total` validators that match. `next` is the offset of the next page."""

    validators: list[ValidatorStakeView]
    total: int
    next: int | None


class DelegationView(msgspec.Struct, frozen=True):
    """An account's delegation to the validator of `operator`, after all slashes.

    validator  null if that registration has ended
    units      delegated, and not unbonding; the `waiting` ones earn only from the next epoch on
    unbonding  if `operator` is the account itself, these are parts of its own stake
    rewards    earned, and not yet paid into the balance
    """

    operator: Hex20
    validator: ValidatorStakeView | None
    units: int
    waiting: int
    unbonding: list[UnbondingView]
    rewards: list[StakingRewardView]


class AccountDelegations(msgspec.Struct, frozen=True):
    """An account's delegations; none on a network without them."""

    delegations: list[DelegationView]
