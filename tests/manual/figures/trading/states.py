"""Limits in docs/trading/states.md."""

from outcry.features.states.holder import exits, holder, signing
from outcry.features.states.types.blocks import AGE_S_MAX

FIGURES = [
    f"lasts {signing.PAYMENT_S // 60} minutes",
    f"at most {signing.FEE_PPM_MAX // 10_000}%",
    f"at most {holder.SKIPPED_NUMBERS_MAX:,} numbers",
    f"up to {(signing.PAYMENT_S + AGE_S_MAX) // 60} minutes",
    f"over {exits.STRANGER_GAS_MAX:,} gas",
    f"it tries {exits.UNCHOSEN_ITEMS_MAX} payments in a run",
    f"lets {exits.UNCHOSEN_ITEMS_MAX} forced withdrawals wait",
]
