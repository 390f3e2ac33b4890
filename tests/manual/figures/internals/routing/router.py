"""Limits in docs/internals/routing/router.md."""

from outcry.routing import gas
from outcry.routing.router.paths import PATH_HOPS_MAX
from outcry.routing.router.route import HOPS_ITEMS_MAX
from outcry.routing.router.search import TOKENS_ITEMS_MAX

FIGURES = [
    f"up to {PATH_HOPS_MAX} hops",
    f"at most {HOPS_ITEMS_MAX} hops, among the {TOKENS_ITEMS_MAX} most",
    "the {}th, {}th, {}th or {}th percentile".format(*gas.PERCENTILES.values()),
    f"over {gas.HISTORY_BLOCKS} blocks, without those under {gas.USED_PERCENT_MIN}% full",
    f"At least {gas.TIP_WEI_MIN / 1e9} gwei",
    f"{gas.BASE_FEE_FACTOR} times the next base fee",
    f"steady within {gas.TREND_PERCENT_MIN}%",
]
