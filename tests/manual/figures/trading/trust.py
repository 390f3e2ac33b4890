"""Limits of docs/trading/trust.md."""

from outcry.cli.wallet.held import PROOF_S_MAX
from outcry.client.envelopes.proofs import HEIGHT_AHEAD_BLOCKS_MAX
from outcry.client.prices.limits import PRICED_BLOCKS_MAX, ROOM_PPM
from outcry.client.prices.signed import EPOCH_LATE_S_MAX

FIGURES = [
    f"or {ROOM_PPM // 10_000}% from a mark",
    f"until {EPOCH_LATE_S_MAX // 60} minutes after its epoch",
    f"expires {PRICED_BLOCKS_MAX:,} blocks after that state",
    f"gives none within {PROOF_S_MAX:g} seconds",
    f"at most {HEIGHT_AHEAD_BLOCKS_MAX:,} blocks past the last state",
]
