"""Limits and defaults in docs/internals/routing/protection.md."""

from outcry.routing.settings import ROTATING_ITEMS_MAX, WalletSettings
from outcry.routing.wallets.addresses import STEALTH_GAP_ITEMS_MAX
from outcry.routing.wallets.shielded import PAYOUT_S_MAX
from outcry.routing.wallets.signers import CONFIRMATION_S_MAX
from outcry.routing.wallets.treasury import THRESHOLD_PPM

FIGURES = [
    f"by default to within {THRESHOLD_PPM / 10**4:g}%",
    f"all {ROTATING_ITEMS_MAX} possible",
    f"until {STEALTH_GAP_ITEMS_MAX} in a row",
    f"by default {WalletSettings().addresses}, and",
    f"{CONFIRMATION_S_MAX:g} seconds to confirm",
    f"After {PAYOUT_S_MAX / 60:g} minutes",
]
