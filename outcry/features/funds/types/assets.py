"""What a fund owns, and the part of it that belongs to a number of shares.

No price values a share: a buyer pays its part of everything, and a redemption gets the same.
"""

from typing import NamedTuple, TypeAlias

from outcry.primitives.liquidity.arithmetic import amounts_of, ceil_div
from outcry.primitives.liquidity.lots import FINE

Pair: TypeAlias = tuple[int, int]
"""An amount of a market's base token, and one of its quote token."""


class FundAssets(NamedTuple):
    """The assets behind `shares`, while the pool is at `root`.

    They are `liquidity` between two pool ticks, and `idle` earnings. Both count in 2^-32 units: in
    whole ones, the last holder could change by rounding what all later shares consist of.
    """

    root: int
    lower: int
    upper: int
    shares: int
    liquidity: int
    idle: Pair

    def bought(self, shares: int) -> "FundAssets":
        """The assets that new shares add, rounded up. At first a share is a unit of liquidity."""
        if not self.shares:
            return self._replace(shares=shares, liquidity=shares * FINE)
        whole = self.liquidity, *self.idle
        liquidity, base, quote = (ceil_div(part * shares, self.shares) for part in whole)
        return self._replace(shares=shares, liquidity=liquidity, idle=(base, quote))

    def redeemed(self, shares: int) -> "FundAssets":
        """The assets of some of the shares, rounded down."""
        whole = self.liquidity, *self.idle
        liquidity, base, quote = (part * shares // self.shares for part in whole)
        return self._replace(shares=shares, liquidity=liquidity, idle=(base, quote))

    def cost(self, shares: int) -> Pair:
        """The units that new shares cost, rounded up."""
        part = self.bought(shares)
        principal = amounts_of(self.root, self.lower, self.upper, part.liquidity, True)
        pairs = zip(principal, part.idle, strict=True)
        base, quote = (ceil_div(invested, FINE) + ceil_div(idle, FINE) for invested, idle in pairs)
        return base, quote

    def proceeds(self, shares: int) -> Pair:
        """The units that a redemption brings before its fee, rounded down."""
        part = self.redeemed(shares)
        principal = amounts_of(self.root, self.lower, self.upper, part.liquidity, False)
        pairs = zip(principal, part.idle, strict=True)
        base, quote = (invested // FINE + idle // FINE for invested, idle in pairs)
        return base, quote
