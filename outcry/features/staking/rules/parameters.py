"""The parameters of stakes, seats and pay."""

from collections.abc import Iterator
from functools import partial
from typing import Final

from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.genesis import SEATS_MIN, seats_max
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.stakes import Staking

STAKE_FACTOR: Final = 10  # by which the minimum stake can differ from that of the genesis
VOTER_COMMISSION_PPM_MAX: Final = 200_000  # voters decide on it, and attesters pay it


class StakingParameters(StakedFeature):
    """The feature that declares them. Bonds of other features keep following the genesis."""

    def parameters(self) -> Iterator[Parameter]:
        the, genesis = self.context.the, self.context.genesis
        staking, elections, payouts = the(Staking), the(Elections), the(Payouts)
        assert genesis.staking is not None
        yield Parameter(
            "minimum_stake",
            "the stake that a validator needs to register and to be elected",
            "units",
            staking.stake_min,
            around(genesis.staking.stake_min, STAKE_FACTOR),
            partial(setattr, staking, "stake_min"),
            token=staking.token,
        )
        yield Parameter(
            "seats",
            "the number of voters",
            "count",
            elections.seats,
            (SEATS_MIN, seats_max(genesis)),
            partial(setattr, elections, "seats"),
        )
        yield Parameter(
            "voter_commission",
            "the voters' share of all validators' pay",
            "ppm",
            payouts.voter_commission_ppm,
            (0, VOTER_COMMISSION_PPM_MAX),
            partial(setattr, payouts, "voter_commission_ppm"),
        )
