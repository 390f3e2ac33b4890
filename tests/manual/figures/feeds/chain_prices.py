"""Figures in docs/feeds/chain-prices.md."""

from outcry.evm.multicall import CALLS_ITEMS_MAX
from outcry.features.perpetuals.rules.oracle import SOURCES_MIN, SPREAD_PPM_MAX
from outcry.features.perpetuals.rules.terms import SLOW_MARGIN_PPM_MIN
from outcry.features.perpetuals.service.oracle.chain import contracts, reader
from outcry.features.perpetuals.service.settings import UniswapPool

FIGURES = [
    f"a report needs | {SOURCES_MIN} exchanges",
    f"at least {SLOW_MARGIN_PPM_MIN // 10_000}%",
    f"a leverage of {10**6 // SLOW_MARGIN_PPM_MIN}",
    f"more than about {2 * SPREAD_PPM_MAX // 10_000}%",
    *(
        f"`{key}` | pool | {getattr(UniswapPool('', '', ''), key):,} |"
        for key in ("window_s", "depth_usd", "deviation_ppm", "idle_s")
    ),
    f"more than {reader.BLOCK_AGE_S_MAX} seconds from",
    f"more than {contracts.HEARTBEAT_DELAY_S_MAX} seconds older",
    f"within {contracts.FLOOR_DISTANCE_PERCENT_MIN}% of the aggregator's",
    f"raise its price by {200 * contracts.DEPTH_OF_RESERVE}%",
    f"up to {CALLS_ITEMS_MAX} reads",
    f"every {reader.CONSTANTS_AGE_S_MAX // 60} minutes",
]
