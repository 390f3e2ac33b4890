"""Limits and defaults in docs/operations/delegating.md."""

from outcry.exchange.types.genesis import UNBONDING_DAYS
from outcry.features.staking.types import delegation

FIGURES = [
    f"to up to {delegation.DELEGATIONS_ITEMS_MAX} validators",
    f"for {delegation.COMMISSION_NOTICE_DAYS} days before it applies",
    f"Unbonding takes {UNBONDING_DAYS} days",
    f"Up to {delegation.UNBONDINGS_ITEMS_MAX} amounts can be unbonding",
]
