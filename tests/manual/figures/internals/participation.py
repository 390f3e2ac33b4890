"""The limits, rates and defaults on docs/internals/participation.md."""

from outcry.consensus.late import LATE_ROUNDS_MAX
from outcry.consensus.participation import (
    CHANGE_POWER_MAX,
    DUTY_WEIGHTS,
    POWER_TOTAL,
    SCORE_ONE,
    SCORE_START,
    Rules,
)
from outcry.consensus.participation.duties import (
    PRICE_OFF_PERCENT_MAX,
    PRICES_ROUND_MS,
    REPORT_BLOCKS_MAX,
)
from outcry.consensus.participation.judgement import IDLE_CHANCES_MIN, SET_AHEAD_EPOCHS
from outcry.consensus.participation.pace import JAIL_WINDOW_DAYS, JAILED_POWER_MAX
from outcry.consensus.participation.power import (
    CAP_OF_FOUR,
    CAP_OF_MORE,
    CHANGE_DIVISOR,
    RAMP_SIXTHS,
    STAKE_CEILING_PERCENT,
)
from outcry.consensus.participation.rules import PPM
from outcry.consensus.participation.score import FALL_DIVISOR, RISE_DIVISOR, SHARE_FLOOR
from outcry.exchange.types.genesis import FEE_SHARE_DEFAULT_PPM, INFLATION_DEFAULT_PPM, StorageRules
from outcry.features.staking.rules.stakes import BACKING_EPOCHS_MAX
from outcry.node.orders.unsealing.punctuality import GRACE_MS
from outcry.primitives.ipfs.pieces import PIECE_BYTES

RULES = Rules(stake_min=1)
CEILING = STAKE_CEILING_PERCENT / 100
LOWEST = SHARE_FLOOR / SCORE_ONE
NAMED = {1: "one", 3: "three", 1_000: "a second"}
RAMP = {(3, 4, 5, 6): "1/2 in the first epoch, then 2/3, 5/6, 1"}
_JAIL = RULES.jail_contradiction_epochs
_VOTE = DUTY_WEIGHTS["vote"]
_COMMON = sum(DUTY_WEIGHTS[name] for name in ("vote", "propose", "report"))


def percent(ppm: int) -> str:
    return f"{100 * ppm / PPM:g}%"


FIGURES = [
    f"only up to {CEILING} of the median stake",
    f"from {LOWEST} to 1",
    f"in integers, {POWER_TOTAL:,} in all",
    *(f"| {name} | {weight} |" for name, weight in DUTY_WEIGHTS.items()),
    f"or follows within {LATE_ROUNDS_MAX} rounds",
    f"one of the last {REPORT_BLOCKS_MAX} blocks",
    f"within {NAMED[GRACE_MS]} after the opening",
    f"{NAMED[StorageRules().copies]}, unless the network's genesis says otherwise",
    f"in a round of {PRICES_ROUND_MS // 1_000} seconds",
    f"the first block that is {PRICES_ROUND_MS // 1_000} seconds later",
    f"within {PRICE_OFF_PERCENT_MAX}% of the members' median",
    f"another piece of {PIECE_BYTES >> 10} KiB",
    f"max(u_k, {LOWEST})",
    f"{LOWEST}^({_VOTE}/{_COMMON}) = {LOWEST ** (_VOTE / _COMMON):.0%}",
    f"a [quality](#quality) of {(2 / 3) ** (DUTY_WEIGHTS['propose'] / _COMMON):.2f}",
    f"a = 1/{RISE_DIVISOR} if q > Q, 1/{FALL_DIVISOR} if q < Q",
    f"A new operator starts at {SCORE_START / SCORE_ONE}",
    RAMP[RAMP_SIXTHS],
    f"min(1.5 / n, {CAP_OF_MORE / POWER_TOTAL})",
    f"{CAP_OF_MORE / POWER_TOTAL} from five winners on; {CAP_OF_FOUR / POWER_TOTAL:.2f} for four",
    f"keeps its place for {NAMED[RULES.grace_closings]} election",
    f"moved <= {CHANGE_POWER_MAX * CHANGE_DIVISOR + POWER_TOTAL % CHANGE_DIVISOR:,} "
    f"/ {CHANGE_DIVISOR}",
    f"In the first {BACKING_EPOCHS_MAX} epochs",
    f"| {percent(RULES.slash_contradiction_ppm)} | for {_JAIL} epochs |",
    f"no vote in {NAMED[RULES.idle_epochs_max]} epochs in a row",
    f"if at least {IDLE_CHANCES_MIN} votes were due",
    f"| none | for {RULES.jail_idle_epochs} epoch, ",
    f"costs {percent(RULES.slash_idle_ppm)} of the stake",
    f"at most 1/{POWER_TOTAL // JAILED_POWER_MAX} of the power, or one member, in "
    f"{JAIL_WINDOW_DAYS} days",
    f"After {_JAIL} epochs of jail, the validator may be a member again in "
    f"e + {SET_AHEAD_EPOCHS - 1 + _JAIL}",
    f"{percent(INFLATION_DEFAULT_PPM)} a year of all stake tokens",
    f"{percent(FEE_SHARE_DEFAULT_PPM)} of the trading fees",
]
EXPLAINED = {
    "one part of a number of at least a half, at most 38 of them": "the derivation of the error of "
    "`ln`, which tests/consensus/participation/test_score.py compares with fifty digits",
}
