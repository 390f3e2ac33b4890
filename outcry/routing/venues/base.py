"""The interface of an exchange: a `Venue` reads its pools, and a `VenuePool` quotes without I/O."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from enum import IntEnum
from typing import NamedTuple

from outcry.routing.chain import EvmBlock

OUTCRY = "outcry"  # the name of the one venue that is not on the chain

PriceRange = tuple[float, float, float]
"""(upper, lower, liquidity). The bounds are square roots of the marginal output per input, after
fees. The whole range pays `liquidity * (upper - lower)` for `liquidity * (1/lower - 1/upper)`.
"""


class SwapInterface(IntEnum):
    """The ways in which the aggregator can call a pool."""

    UNISWAP_V2 = 0  # the parameter is the fee in millionths
    UNISWAP_V3 = 1
    BALANCER_V2 = 2  # the contract is Balancer's vault, and the parameter is the pool's id
    PANCAKESWAP_V3 = 3
    UNISWAP_V4 = 4  # the contract is the pool manager; `PoolKey.call` makes the parameter


class PoolCall(NamedTuple):
    """How the aggregator trades with a pool."""

    interface: SwapInterface
    contract: bytes
    parameter: int = 0


class VenuePool(ABC):
    """Liquidity between two tokens at one block. `side` is the index of the token that is sold.

    A contract with more tokens is one pool for each pair. A route uses an `address` only once.
    """

    venue: str
    address: bytes  # or the id of a pool that has no contract of its own
    tokens: tuple[bytes, bytes]
    fee_ppm: int
    call: PoolCall | None  # None on Outcry

    @abstractmethod
    def quote(self, side: int, amount: int) -> int:
        """Return the exact output for selling `amount`, or 0 if the pool cannot take all of it."""

    @abstractmethod
    def gas(self, side: int, amount: int) -> int:
        """Estimate the gas that a trade adds to a transaction. An amount of 0 gives the minimum."""

    @abstractmethod
    def ranges(self, side: int) -> Sequence[PriceRange]:
        """Return price ranges that approximate `quote` for the route search, best prices first."""

    def takes(self, _side: int, amount: int, /) -> int:
        """Return how much of an amount the pool would trade, after any rounding to whole lots."""
        return amount

    def offers(self, side: int) -> Sequence[PriceRange]:
        """Return the `ranges` for a trader with unlimited funds. These are used to price tokens."""
        return self.ranges(side)


class Venue(ABC):
    """An exchange that swaps can be routed through."""

    name: str

    @abstractmethod
    async def pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        """Return the venue's pools among `tokens`, which start with the sold and bought tokens."""

    @abstractmethod
    async def volume(
        self, pools: Sequence[VenuePool], token: bytes, since_s: float, block: EvmBlock
    ) -> int:
        """Return a token's trading volume in these pools since `since_s`, in both directions."""
