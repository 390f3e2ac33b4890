"""The limits and defaults in docs/trading/liquidity.md."""

from outcry.client import text
from outcry.devnet.creation import TOKENS
from outcry.features.amm.cli.previews import percent
from outcry.features.amm.types import terms
from outcry.features.amm.types.actions import REWARD_DAYS_MAX
from outcry.node.genesis.network_file import POOL_FEE_PPM

_XOM, _USD, *_ = (text(terms.DEPOSIT_SIZES_MIN * one.void_bond_units, one) for one in TOKENS)

FIGURES = [
    f"the pool's fee: {percent(terms.USUAL_FEE_PPM)}%",
    f"the pool's fee: {percent(POOL_FEE_PPM)}%",
    f"needs {_USD} USD, {_XOM} XOM",
    f"at most {terms.OWNER_POSITIONS_MAX} positions",
    f"Beyond {terms.POSITIONS_MAX:,} in a network",
    f"within {terms.YOUNG_MS // 1_000} seconds",
    f"1 to {REWARD_DAYS_MAX} days",
    f"within {1.0001**terms.COVER_DISTANCE_TICKS_MAX - 1:.0%} of its mean",
    f"Then {percent(terms.COVER_PPM)}% of",
    f"After {terms.COVER_MS // terms.DAY_MS} days",
    f"at most {terms.SPONSORS_MAX} rewards",
]
