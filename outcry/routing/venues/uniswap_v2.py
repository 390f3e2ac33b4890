"""Uniswap v2 and its forks, whose pools keep the product of their reserves."""

from collections.abc import Mapping, Sequence
from itertools import combinations
from math import sqrt

from outcry.client.evm.chain import BALANCE_OF
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.chain import EvmBlock, EvmLog
from outcry.routing.multicall import read_groups, view, words_of
from outcry.routing.venues.base import PoolCall, PriceRange, SwapInterface, VenuePool
from outcry.routing.venues.factory import FactoryVenue

RESERVE_UNITS_MAX = 2**112 - 1  # a swap that leaves more in a pool reverts
SWAP_GAS = 50_000


class ProductPool(VenuePool):
    """A pair of Uniswap v2."""

    def __init__(
        self,
        venue: str,
        address: bytes,
        tokens: tuple[bytes, bytes],
        reserves: Sequence[int],
        fee_ppm: int = 3_000,
    ) -> None:
        self.venue, self.address, self.tokens = venue, address, tokens
        self.reserves, self.fee_ppm = reserves, fee_ppm
        self.call = PoolCall(SwapInterface.UNISWAP_V2, address, fee_ppm)

    def quote(self, side: int, amount: int) -> int:
        if not 0 < amount <= RESERVE_UNITS_MAX - self.reserves[side]:
            return 0
        net = amount * (PPM - self.fee_ppm)
        return net * self.reserves[1 - side] // (self.reserves[side] * PPM + net)

    def gas(self, side: int, amount: int) -> int:  # noqa: ARG002
        return SWAP_GAS

    def ranges(self, side: int) -> Sequence[PriceRange]:
        held, offered = self.reserves[side] / (1 - self.fee_ppm / PPM), self.reserves[1 - side]
        upper = sqrt(offered / held)
        lower = upper * (self.reserves[side] / RESERVE_UNITS_MAX)
        return [(upper, lower, sqrt(held * offered))] if lower < upper else []


class UniswapV2(FactoryVenue):
    """The pairs of a factory, which all take the settings' `fee_ppm`."""

    swap_event = "Swap(address,uint256,uint256,uint256,uint256,address)"

    async def read_pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        pairs = await self.look_up(block, "getPair(address,address)", [*combinations(tokens, 2)])
        calls = {
            at: [view(at, "getReserves()"), *(view(token, BALANCE_OF, at) for token in pair)]
            for at, pair in pairs.items()
        }
        pools, fee_ppm = list[VenuePool](), self.settings.fee_ppm
        for at, answers in (await read_groups(self.chain, block, calls)).items():
            match answers:
                case [x, y, *_], [held_x, *_], [held_y, *_]:
                    # A pair with less than its reserves, as after a rebase, does not pay by them.
                    if 0 < x <= held_x and 0 < y <= held_y and held_x + held_y < RESERVE_UNITS_MAX:
                        pools.append(ProductPool(self.name, at, pairs[at], (x, y), fee_ppm))
        return pools

    def traded(self, log: EvmLog, token: bytes, pools: Mapping[bytes, VenuePool]) -> int:
        pool = pools.get(log.address)
        return sum(words_of(log.data)[pool.tokens.index(token) :: 2]) if pool else 0
