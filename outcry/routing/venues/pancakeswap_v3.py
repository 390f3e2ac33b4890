"""PancakeSwap v3: a fork of Uniswap v3 with its own fee tiers, event and callback."""

from outcry.routing.venues.base import SwapInterface
from outcry.routing.venues.uniswap_v3 import UniswapV3


class PancakeSwapV3(UniswapV3):
    """The pools of a factory. The protocol takes its share from their fees, not on top of them."""

    swap_event = "Swap(address,address,int256,int256,uint160,uint128,int24,uint128,uint128)"
    usual_tiers = (100, 1), (500, 10), (2_500, 50), (10_000, 200)
    interface = SwapInterface.PANCAKESWAP_V3
