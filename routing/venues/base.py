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
    address: bytes
    tokens: tuple[bytes, bytes]
    fee_ppm: int
    call: PoolCall | None  # None on Outcry

    @abstractmethod
    def quote(self, side: int, amount: int) -> int:
        """Exactly what the pool pays for `amount`; 0 unless it takes all of it."""

    @abstractmethod
    def gas(self, side: int, amount: int) -> int:
        """About how much gas that trade adds to a transaction; the least for an amount of 0."""

    @abstractmethod
    def ranges(self, side: int) -> Sequence[PriceRange]:
        """An approximation of `quote` for the search, best prices first."""

    def takes(self, _side: int, amount: int, /) -> int:
        """How much of an amount it would trade: less than all if it trades whole lots."""
        return amount

    def offers(self, side: int) -> Sequence[PriceRange]:
        """Its `ranges` for a trader with unlimited funds, which give tokens their prices."""
        return self.ranges(side)


class Venue(ABC):
    """An exchange."""

    name: str

    @abstractmethod
    async def pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        """Its pools among these tokens. The first is the sold one, the second the bought one."""

    @abstractmethod
    async def volume(
        self, pools: Sequence[VenuePool], token: bytes, since_s: float, block: EvmBlock
    ) -> int:
        """How much of a token these pools of it have traded after a time, in both directions."""
