"""Limits and names in docs/operations/recovery.md."""

from outcry.exchange import recovery
from outcry.exchange.pauses import feature_pause
from outcry.exchange.protocol import FEATURES
from outcry.exchange.types.resolutions import PAUSE_HOURS_MAX

SHARED = recovery.shared_features(FEATURES)
FIGURES = [
    f"for up to {PAUSE_HOURS_MAX} hours",
    f"At most {recovery.OWNER_PAUSES_MAX} such pauses",
    ", ".join(f"`{feature_pause(kind).name}`" for kind in SHARED),
]
