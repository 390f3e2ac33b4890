"""A venue to copy: one pair with the interface of Uniswap v2, at an address that you trust.

    routing.add_venue(ExampleVenue("mine", routing.chain, address))

The aggregator must be able to call your pools by a `SwapInterface`. If they have a factory, derive
from `FactoryVenue` instead, and add your class to `KINDS`, so that `routing.toml` can name it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from math import sqrt

from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.chain import ChainReader, EvmBlock, to_hex
from outcry.routing.multicall import address_in, read_groups, view, words_of
from outcry.routing.venues.base import PoolCall, PriceRange, SwapInterface, Venue, VenuePool
from outcry.routing.venues.factory import event_topic

FEE_PPM = 3_000
SWAP_TOPIC = event_topic("Swap(address,uint256,uint256,uint256,uint256,address)")


class ExamplePool(VenuePool):
    """All that a quote needs, read at one block."""

    def __init__(self, venue: str, address: bytes, reserves: dict[bytes, int]) -> None:
        first, second = reserves
        self.venue, self.address, self.tokens = venue, address, (first, second)
        self.fee_ppm, self.reserves = FEE_PPM, list(reserves.values())
        self.call = PoolCall(SwapInterface.UNISWAP_V2, address, FEE_PPM)

    def quote(self, side: int, amount: int) -> int:
        """Round as the contract does: a swap that misses its quote by one unit is not signed."""
        net = amount * (PPM - FEE_PPM)
        return net * self.reserves[1 - side] // (self.reserves[side] * PPM + net)

    def gas(self, side: int, amount: int) -> int:  # noqa: ARG002
        """Measure what one more hop adds to a swap through the aggregator."""
        return 50_000

    def ranges(self, side: int) -> Sequence[PriceRange]:
        """A constant product is one range. Sample other curves as `BalancerPool` does."""
        held, offered = self.reserves[side] / (1 - FEE_PPM / PPM), self.reserves[1 - side]
        return [(sqrt(offered / held), 0.0, sqrt(held * offered))]


@dataclass
class ExampleVenue(Venue):
    """If a method raises a `ClientFault`, quotes go on without this venue."""

    name: str
    chain: ChainReader
    pair: bytes

    async def pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        """Read only at `block`, and leave out what cannot trade."""
        views = [view(self.pair, name) for name in ("token0()", "token1()", "getReserves()")]
        match (await read_groups(self.chain, block, {self.pair: views}))[self.pair]:
            case [first], [second], [held, other, _] if held and other and first != second:
                reserves = {address_in(first): held, address_in(second): other}
                if all(token in tokens for token in reserves):
                    return [ExamplePool(self.name, self.pair, reserves)]
        return []

    async def volume(
        self, pools: Sequence[VenuePool], token: bytes, since_s: float, block: EvmBlock
    ) -> int:
        """Only VWAP asks for it. If all venues return 0, its slices are even."""
        where = {"address": to_hex(self.pair), "topics": [SWAP_TOPIC]}
        first = await self.chain.first_after(since_s, block)
        logs = await self.chain.logs(where, first, block.number)
        return sum(sum(words_of(log.data)[pools[0].tokens.index(token) :: 2]) for log in logs)
