"""The result of a search: which pool gets how much.

A hop's gain is the output that the route would lose without its pool. Price impact compares the
output with that at each pool's first price, after fees.
"""

from dataclasses import dataclass

from outcry.routing.venues.base import VenuePool

TRANSACTION_GAS = 90_000  # of a swap through the aggregator, without its pools
HOPS_ITEMS_MAX = 32  # the aggregator takes no more


@dataclass(frozen=True, slots=True)
class Hop:
    """One trade with a pool. Without it the route would lose about `gain` of its bought token,
    before gas.
    """

    pool: VenuePool
    side: int
    sold: int
    bought: int
    gas: int = 0
    gain: int = 0

    @property
    def sell(self) -> bytes:
        """The token that the pool gets."""
        return self.pool.tokens[self.side]

    @property
    def buy(self) -> bytes:
        """The token that the pool pays."""
        return self.pool.tokens[1 - self.side]


@dataclass(frozen=True, slots=True)
class SwapRoute:
    """Hops from one token to another. All of a token arrives before any of it leaves."""

    sell: bytes
    buy: bytes
    hops: tuple[Hop, ...]

    @property
    def sold(self) -> int:
        """The input."""
        return sum(hop.sold for hop in self.hops if hop.sell == self.sell)

    @property
    def bought(self) -> int:
        """The output, after the pools' fees."""
        return sum(hop.bought for hop in self.hops if hop.buy == self.buy)

    @property
    def gas(self) -> int:
        """About how much gas its transaction takes, if it needs one."""
        return TRANSACTION_GAS + sum(hop.gas for hop in self.hops) if self.on_chain.hops else 0

    @property
    def on_chain(self) -> "SwapRoute":
        """The part that is one transaction."""
        return SwapRoute(self.sell, self.buy, tuple(hop for hop in self.hops if hop.pool.call))

    @property
    def on_outcry(self) -> "SwapRoute":
        """The part that is an order on Outcry."""
        return SwapRoute(self.sell, self.buy, tuple(hop for hop in self.hops if not hop.pool.call))
