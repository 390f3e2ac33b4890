"""Limits in docs/trading/states.md."""

from outcry.states.holder import exits, holder

FIGURES = [
    f"lasts {holder.PAYMENT_S // 60} minutes",
    f"at most {holder.FEE_PPM_MAX // 10_000}%",
    f"at most {holder.SKIPPED_NUMBERS_MAX:,} numbers",
    f"up to {(holder.PAYMENT_S + holder.COMMIT_S) // 60} minutes",
    f"over {exits.STRANGER_GAS_MAX:,} gas",
]
