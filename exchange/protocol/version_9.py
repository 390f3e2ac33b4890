"""Version 9: thousands of validators elect the voters, earn, and take delegations."""

from typing import Final

from outcry.exchange.protocol.rules import Rules
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.commissions import Commissions
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.unbonding import LongUnbonding

RULES: Final[Rules] = Rules(
    9,
    "all validators elect the voters by ballots; attesters answer checks; "
    "pay follows stake and quality; stake can be delegated and unbonded in part; "
    "unbonding lasts three weeks",
    (
        LongUnbonding,
        Checks,
        Elections,
        Delegations,
        Payouts,
        Commissions,
    ),
)
