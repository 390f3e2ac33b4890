"""Limits and defaults in docs/operations/validating.md."""

from outcry.consensus.participation import SCORE_ONE
from outcry.consensus.participation.power import RAMP_SIXTHS
from outcry.consensus.participation.rules import PPM, Rules
from outcry.consensus.replica.replica import STORED_BLOCKS_MAX
from outcry.consensus.replica.state import RECENT_BLOCKS_MAX
from outcry.consensus.sequencer import BATCH_ITEMS_MAX, SEQUENCED_HEIGHTS_MAX
from outcry.exchange.types.genesis import (
    FEE_SHARE_DEFAULT_PPM,
    INFLATION_DEFAULT_PPM,
    UNBONDING_DAYS,
)
from outcry.features.staking.types import ballots, delegation
from outcry.node.agreement.clock import SMALL_STEP_MS_MAX
from outcry.node.genesis.network_file import StakingSection
from outcry.primitives.election.scores import weight_of

_RULES = Rules(stake_min=1)
_NUMBERS = {1: "one", 3: "three"}
_SHARES = {0.25: "a quarter", 0.5: "half"}
_lost = 1 - weight_of(10**6, 0) / weight_of(10**6, SCORE_ONE)

FIGURES = [
    f"approves up to {ballots.CHOICES_ITEMS_MAX} validators",
    f"The commission is {100 * delegation.COMMISSION_DEFAULT_PPM // PPM}% until",
    f"a notice of {delegation.COMMISSION_NOTICE_DAYS} days",
    f"unbonds for {UNBONDING_DAYS} days",
    f"a step of more than {SMALL_STEP_MS_MAX // 1_000} seconds",
    f"envelopes in the last {SEQUENCED_HEIGHTS_MAX:,} blocks",
    f"for {SEQUENCED_HEIGHTS_MAX * BATCH_ITEMS_MAX // 10**6} million ids",
    f"the last {STORED_BLOCKS_MAX} blocks with their reports, or up to {RECENT_BLOCKS_MAX:,}",
    f"with {_SHARES[RAMP_SIXTHS[0] / RAMP_SIXTHS[-1]]} of its power, and has all of it after "
    f"{_NUMBERS[len(RAMP_SIXTHS) - 1]} epochs",
    f"{100 * INFLATION_DEFAULT_PPM // PPM}% a year of all stake tokens",
    f"{100 * FEE_SHARE_DEFAULT_PPM // PPM}% of the trading fees",
    f"This costs {100 * _RULES.slash_contradiction_ppm // PPM}% of the stake, and jail for "
    f"{_RULES.jail_contradiction_epochs} epochs.",
    f"does not vote for {_NUMBERS[_RULES.idle_epochs_max]} epochs, or in its first one, is "
    f"jailed for {_NUMBERS[_RULES.jail_idle_epochs]} epoch,",
    f"costs {100 * _RULES.slash_idle_ppm / PPM}% of the stake.",
    f"up to {_SHARES[_lost]} of the power",
    f"after {_NUMBERS[_RULES.grace_closings]} epoch of grace",
    f"`unbonding_epochs` more, {StakingSection('XOM', '1').unbonding_epochs} by default",
]
