"""Limits in docs/trading/private-payments.md."""

from outcry.features.notes.client.fees import USUAL_FEES_MAX
from outcry.features.notes.client.spending import RELAYERS_ITEMS_MAX
from outcry.features.notes.lib import boxes
from outcry.primitives.notes.entries import USABLE_LEAVES_MAX

FIGURES = [
    f"takes {USABLE_LEAVES_MAX:,} leaves",
    f"tries up to {RELAYERS_ITEMS_MAX} of the nodes",
    f"at most {USUAL_FEES_MAX} times the usual fee",
    f"at most {boxes.MEMO_BYTES_MAX} bytes in a payment, and at most "
    f"{boxes.SHIELD_MEMO_BYTES_MAX} in a shielding",
]
