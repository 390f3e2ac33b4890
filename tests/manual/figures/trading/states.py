"""Limits in docs/trading/states.md."""

from outcry.states.holder import exits, holder, signing

FIGURES = [
    f"lasts {signing.PAYMENT_S // 60} minutes",
    f"at most {signing.FEE_PPM_MAX // 10_000}%",
    f"at most {holder.SKIPPED_NUMBERS_MAX:,} numbers",
    f"up to {(signing.PAYMENT_S + signing.COMMIT_S) // 60} minutes",
    f"over {exits.STRANGER_GAS_MAX:,} gas",
]
