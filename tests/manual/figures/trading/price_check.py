"""The limits in docs/trading/price-check.md."""

from outcry.client.prices.benchmarks import INDEX_AGE_MS_MAX
from outcry.client.prices.limits import ROOM_PPM, STOP_ROOM_PPM
from outcry.client.prices.price_check import DISTANCE_PPM_MAX
from outcry.client.prices.signed import MARKS_AGE_S_MAX

FIGURES = [
    f"{ROOM_PPM // 10_000}% from the signed price",
    f"{STOP_ROOM_PPM // 10_000}% beyond its trigger",
    f"a band of at most {STOP_ROOM_PPM // 10_000}%",
    f"kept for {MARKS_AGE_S_MAX:g} seconds",
    f"more than {DISTANCE_PPM_MAX // 10_000}% worse",
    f"the last {INDEX_AGE_MS_MAX // 60_000} minutes",
]
