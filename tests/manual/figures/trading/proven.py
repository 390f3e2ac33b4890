"""Limits in docs/trading/proven.md."""

from outcry.client.pending import KEPT_MS
from outcry.features.proven.client.money import STEP_S
from outcry.features.states.holder import signing
from outcry.features.states.types.blocks import AGE_S_MAX

FIGURES = [
    f"within {KEPT_MS // 86_400_000} days",
    f"up to {STEP_S / 60:g} minutes",
    f"for {(signing.PAYMENT_S + AGE_S_MAX) // 60} minutes",
    f"at most {signing.FEE_PPM_MAX // 10_000}%",
]
