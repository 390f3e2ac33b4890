"""Version 9: thousands of validators elect the voters, earn, and take delegations."""

from typing import Final

from outcry.exchange.governance.epoch_length import EpochLength
from outcry.exchange.guard.allowances import VaultAllowances
from outcry.exchange.money.fee_parameters import FeeParameters
from outcry.exchange.protocol.rules import Rules
from outcry.exchange.work.parameters import WorkParameters
from outcry.features.feeds.rules import Feeds
from outcry.features.governance.rules import Governance
from outcry.features.keepers.rules import Keepers
from outcry.features.outcomes.rules import Outcomes
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.commissions import Commissions
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.parameters import StakingParameters
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.trees import ValidatorTrees
from outcry.features.staking.rules.unbonding import LongUnbonding

RULES: Final[Rules] = Rules(
    9,
    "all validators elect the voters by ballots; attesters answer checks and keep files; "
    "pay follows stake and quality; stake can be delegated and unbonded in part; "
    "unbonding lasts three weeks; "
    "proposals change parameters after a notice; "
    "voters report feeds, and anybody opens markets on their outcomes",
    (
        LongUnbonding,
        Checks,
        Elections,
        Delegations,
        Payouts,
        Commissions,
        Keepers,
        StakingParameters,
        WorkParameters,
        EpochLength,
        ValidatorTrees,
        VaultAllowances,
        Feeds,
        Outcomes,
        Governance,
        FeeParameters,
    ),
)
