"""What providers and sponsors own in a pool: positions and rewards."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.primitives.liquidity.arithmetic import amounts_of, ceil_div
from outcry.primitives.liquidity.lots import FINE

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account
    from outcry.features.amm.rules.pool import Pool


@dataclass(slots=True, eq=False)
class Position:
    """Liquidity between two pool ticks, since block time `since_ms`.

    deposit    the units of base and quote that were paid for its liquidity
    sells      BASE or QUOTE if it is a range order
    inside     by counter, the growth in its range when it last collected
    collected  by counter, the units that it has collected
    cover      the quote units that `sponsor` has set aside for it
    is_fund    it is a fund's: it is never displaced, and it forfeits nothing
    """

    number: int
    account: Account
    pool: Pool
    lower: int
    upper: int
    liquidity: int
    since_ms: int
    deposit: tuple[int, int]
    sells: int | None
    inside: list[int]
    collected: list[int]
    cover: int = 0
    sponsor: Account | None = None
    is_fund: bool = False

    def principal(self, root: int = 0) -> tuple[int, int]:
        """Its units of base and quote at a root, by default the pool's; rounded down."""
        root = root or self.pool.curve.point.root
        base, quote = amounts_of(root, self.lower, self.upper, self.liquidity, False)
        return base // FINE, quote // FINE

    def growth(self) -> list[int]:
        """By counter, the growth in its range up to now."""
        return self.pool.curve.inside(self.lower, self.upper, self.pool.growth())

    def earned(self) -> list[int]:
        """By counter, the units that it has not collected; rounded down."""
        pairs = zip(self.growth(), self.inside, strict=True)
        return [((now - then) * self.liquidity >> 128) // FINE for now, then in pairs]

    def scale_history(self, liquidity: int) -> None:
        """Reduce its deposit and what it has collected to the share of so much of its liquidity.

        Both are rounded towards a smaller loss.
        """
        self.deposit = self.share_of(self.deposit, liquidity)
        self.collected = [ceil_div(units * liquidity, self.liquidity) for units in self.collected]

    def share_of(self, units: tuple[int, int], liquidity: int) -> tuple[int, int]:
        """The share of two amounts that so much of its liquidity stands for; rounded down."""
        return units[0] * liquidity // self.liquidity, units[1] * liquidity // self.liquidity

    def holdings(self) -> list[tuple[int, int]]:
        """(token, units) of its principal, and then of its earnings."""
        tokens = self.pool.tokens
        return list(zip(tokens[:2] + tokens, [*self.principal(), *self.earned()], strict=True))


@dataclass(slots=True, eq=False)
class Reward:
    """A sponsor's `units`, which flow to one counter of a pool between two block times.

    `spent` is what has reached providers up to the pool's last accrual, in 2^-32 units.
    """

    account: Account
    pool: Pool
    counter: int
    units: int
    since_ms: int
    until_ms: int
    spent: int = 0

    @property
    def token(self) -> int:
        return self.pool.tokens[self.counter]

    def pending(self) -> int:
        """What providers have earned since the pool's last accrual, in 2^-32 units."""
        pool = self.pool
        if not pool.curve.point.liquidity:
            return 0
        return self._flowed(pool.context.time_ms) - self._flowed(pool.accrued_ms)

    def _flowed(self, time_ms: int) -> int:
        elapsed_ms = min(time_ms, self.until_ms) - self.since_ms
        return self.units * FINE * elapsed_ms // (self.until_ms - self.since_ms)

    def unspent(self) -> int:
        """The units that are still the sponsor's; rounded down."""
        return self.units - ceil_div(self.spent + self.pending(), FINE)

    def holdings(self) -> list[tuple[int, int]]:
        """(token, units) of what is unspent."""
        return [(self.token, self.unspent())]
