"""Figures in docs/internals/elections.md."""

from outcry.consensus.participation.seats import LIFT_PERCENT_MAX
from outcry.exchange.types.genesis import UNBONDING_DAYS
from outcry.features.keepers.rules import CHALLENGED_FILES_MAX
from outcry.features.staking.rules.checks import ROUNDS
from outcry.features.staking.rules.delegations import EPOCH_SETTLEMENTS_MAX
from outcry.features.staking.rules.payouts import VOTER_COMMISSION_PPM
from outcry.features.staking.rules.registry import VALIDATORS_REGISTERED_MAX
from outcry.features.staking.types import delegation
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX
from outcry.primitives.election.phragmen import INCUMBENT_PERCENT

FIGURES = [
    f"the seed picks up to {CHALLENGED_FILES_MAX} files",
    f"up to {VALIDATORS_REGISTERED_MAX:,} validators",
    f"approves up to {CHOICES_ITEMS_MAX} validators",
    f"load counts as {INCUMBENT_PERCENT}%",
    f"more than {LIFT_PERCENT_MAX / 100} times",
    f"one of {ROUNDS} rounds",
    f"Voters get {VOTER_COMMISSION_PPM // 10_000}% of all pay",
    f"each of up to {delegation.DELEGATIONS_ITEMS_MAX} validators",
    f"{delegation.COMMISSION_DEFAULT_PPM // 10_000}% unless it sets another",
    f"a notice of {delegation.COMMISSION_NOTICE_DAYS} days",
    f"{EPOCH_SETTLEMENTS_MAX:,} in each epoch",
    f"Unbonding lasts {UNBONDING_DAYS} days",
]
