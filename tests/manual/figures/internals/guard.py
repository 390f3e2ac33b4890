"""Limits and defaults in docs/internals/guard.md."""

from outcry.exchange.guard.allowances import SHARE_PPM, SHARE_PPM_MAX
from outcry.features.staking.rules.trees import KEPT_DAYS
from outcry.node.genesis.network_file import DAY_S
from outcry.primitives.evm.guard import VOTES_ITEMS_MAX
from outcry.settlement.deploying.preparation import EXTENSION_S, TREE_AGE_S

FIGURES = [
    f"up to {VOTES_ITEMS_MAX} in a transaction",
    f"the window lasts {EXTENSION_S // DAY_S} days",
    f"was {TREE_AGE_S // DAY_S} days old",
    f"the trees of {KEPT_DAYS} days",
    f"The allowance is {SHARE_PPM // 10**4}% of",
    f"raise the share to {SHARE_PPM_MAX // 10**4}% and",
]
