"""Figures in docs/operations/governance.md."""

from outcry.exchange.governance.epoch_length import EPOCH_FACTOR
from outcry.exchange.governance.parameters import around
from outcry.exchange.guard import allowances
from outcry.exchange.money import fee_parameters as fees
from outcry.exchange.money.outflow import DAY_PARTS_FACTOR, TOKEN_DAY_PARTS
from outcry.exchange.types.genesis import SEATS_MIN
from outcry.exchange.types.vault_terms import ALLOWANCE_FLOOR_SIZES
from outcry.exchange.work.parameters import WORK_FACTOR
from outcry.features.governance import rules
from outcry.features.governance.types.actions import CHANGES_ITEMS_MAX, TEXT_CHARS_MAX
from outcry.features.outcomes.rules.feature import PARAMETER_FACTOR
from outcry.features.perpetuals.rules import parameters as perpetuals
from outcry.features.pricing.rules.feature import PRICE_FACTOR
from outcry.features.staking.rules.parameters import STAKE_FACTOR, VOTER_COMMISSION_PPM_MAX


def _percent(ppm: int) -> str:
    return f"{ppm / 10_000:g}%"


FIGURES = [
    f"the last {rules.ENDED_ITEMS_MAX} proposals",
    f"up to {CHANGES_ITEMS_MAX} changes, and a text of up to {TEXT_CHARS_MAX:,} characters",
    f"after {rules.VOTING_DAYS} days without acceptance",
    f"Up to {rules.SCHEDULED_ITEMS_MAX} proposals",
    f"The notice lasts {rules.NOTICE_DAYS} days",
    f"at most {rules.DELAY_DAYS_MAX} days",
    f"spot up to {_percent(fees.SPOT_FEE_PPM_MAX)}, perpetual up to "
    f"{_percent(perpetuals.FEE_PPM_MAX)}; takers at least {_percent(fees.TAKER_FEE_PPM_MIN)}",
    f"{_percent(fees.VALIDATORS_PPM_MIN)} to {_percent(fees.VALIDATORS_PPM_MAX)}",
    f"up to {_percent(fees.FUND_PPM_MAX)}",
    f"a factor of {fees.PAYOUT_FEE_FACTOR}; up to about {fees.PAYOUT_FEE_SIZES_MAX // 100} dollars",
    *(
        f"a factor of {factor}"
        for factor in (PRICE_FACTOR, WORK_FACTOR, STAKE_FACTOR, EPOCH_FACTOR, PARAMETER_FACTOR)
    ),
    f"to {perpetuals.MARGIN_FACTOR} times that",
    f"{_percent(perpetuals.CAP_PPM_MIN)} to {_percent(perpetuals.CAP_PPM_MAX)}",
    "{} to {}".format(*around(TOKEN_DAY_PARTS, DAY_PARTS_FACTOR)),
    f"{_percent(allowances.SHARE_PPM_MIN)} to {_percent(allowances.SHARE_PPM_MAX)}",
    f"a factor of {allowances.FLOOR_FACTOR}",
    f"at first {ALLOWANCE_FLOOR_SIZES:,} times",
    f"from {SEATS_MIN} to the signers",
    f"up to {_percent(VOTER_COMMISSION_PPM_MAX)}",
]
