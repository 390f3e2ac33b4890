"""Limits in docs/private-payments.md."""

from outcry.client.notes._fees import AMOUNT_PARTS, USUAL_FEES_MAX
from outcry.client.notes._spending import CARRIERS_ITEMS_MAX
from outcry.privacy.wallet import boxes

_PARTS = {1_000: "a thousandth"}

FIGURES = [
    f"tries up to {CARRIERS_ITEMS_MAX} of the nodes",
    f"at most {USUAL_FEES_MAX} times the usual fee, or {_PARTS[AMOUNT_PARTS]} of the amount",
    f"at most {boxes.MEMO_BYTES_MAX} bytes in a payment, and at most "
    f"{boxes.SHIELD_MEMO_BYTES_MAX} in a shielding",
]
