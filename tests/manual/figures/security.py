"""Limits in SECURITY.md."""

from outcry.client.envelopes.proofs import HEIGHT_AHEAD_BLOCKS_MAX
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.prices.limits import PRICED_BLOCKS_MAX, ROOM_PPM, STOP_ROOM_PPM
from outcry.exchange.guard.allowances import FLOOR_FACTOR, SHARE_PPM, SHARE_PPM_MAX
from outcry.exchange.types.vault_terms import ALLOWANCE_FLOOR_SIZES

_FLOOR = ALLOWANCE_FLOOR_SIZES // 100

FIGURES = [
    f"for up to {HEIGHT_AHEAD_BLOCKS_MAX + LIFETIME_BLOCKS:,} blocks",
    f"up to {PRICED_BLOCKS_MAX:,} blocks old",
    f"{ROOM_PPM // 10**4}% of a market order, or {STOP_ROOM_PPM // 10**4}% of a spot stop",
    f"up to {ROOM_PPM // 10**4}% of each trade",
    f"{SHARE_PPM // 10**4}%, or about ${_FLOOR:,} if that is more",
    f"up to {SHARE_PPM_MAX // 10**4}% or ${FLOOR_FACTOR * _FLOOR:,} after a proposal",
]
