"""Limits in SECURITY.md."""

from outcry.exchange.guard.allowances import FLOOR_FACTOR, SHARE_PPM, SHARE_PPM_MAX
from outcry.exchange.types.vault_terms import ALLOWANCE_FLOOR_SIZES

_FLOOR = ALLOWANCE_FLOOR_SIZES // 100

FIGURES = [
    f"{SHARE_PPM // 10**4}%, or about ${_FLOOR:,} if that is more",
    f"up to {SHARE_PPM_MAX // 10**4}% or ${FLOOR_FACTOR * _FLOOR:,} after a proposal",
]
