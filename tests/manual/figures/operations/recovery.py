"""Limits and names in docs/operations/recovery.md."""

from outcry.exchange import recovery
from outcry.exchange.pauses import feature_pause

FIGURES = [
    f"At most {recovery.OWNER_PAUSES_MAX} such pauses",
    ", ".join(f"`{feature_pause(kind).name}`" for kind in recovery._SHARED),
]
