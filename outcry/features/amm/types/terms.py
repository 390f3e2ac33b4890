"""The terms of liquidity pools, which validators enforce and clients plan with."""

from typing import Final

from outcry.primitives.hashing import digest

DAY_MS: Final = 86_400_000
USUAL_FEE_PPM: Final = 3_000
CONVERSION_PPM_MAX: Final = 3_000  # the network's fees on all markets of a route together
YOUNG_MS: Final = 60_000  # a position that ends sooner forfeits its earnings
DEPOSIT_SIZES_MIN: Final = 1_000  # multiples of `size_units`; a smaller deposit: E674
RANGE_ORDER_LOTS_MIN: Final = 2  # a smaller one: E674
OWNER_POSITIONS_MAX: Final = 100  # one more: E675
POSITIONS_MAX: Final = 10_000  # and as many with later tokens; more: the smallest end
SPONSORS_MAX: Final = 8  # of a pool's rewards, and of its cover; a larger one ends the smallest
DISPLACEMENT_PPM: Final = 10_000  # of the displaced deposit; the new sponsor's fee
BASELINE_MS: Final = DAY_MS + 3_600_000  # then a pool's mean is all from a position's lifetime
COVER_MS: Final = 30 * DAY_MS
COVER_PPM: Final = 100_000  # of a position's quote deposit
COVER_LOTS_MIN: Final = 5  # of the base, so that arbitrage finds whole lots both ways; fewer: E678
COVER_REACH_TICKS_MIN: Final = 6_932  # pool ticks to half, and to twice, the price; fewer: E678
COVER_DISTANCE_TICKS_MAX: Final = 99  # 1% between the price and its mean; more: E678


def pools_address(network: bytes) -> bytes:
    """The account that holds the money of all liquidity pools. Nobody has its key."""
    return digest("outcry/liquidity/1", network)[:20]
