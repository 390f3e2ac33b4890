"""A pool's liquidity over all prices, its swaps, and what each range has earned.

    curve = Curve(fee_ppm=3_000)
    curve.change(-600, 600, liquidity)
    walk = curve.walk(curve.point, True, amount, limit)     # changes nothing
    curve.commit(walk)

A *growth counter* adds up earnings for each unit of liquidity, in Q128. The first two count the
fees in the base and in the quote token.
"""

from bisect import bisect_left, bisect_right, insort
from typing import Final

from outcry.primitives.liquidity.arithmetic import (
    BASE,
    POOL_TICKS_MAX,
    Q96,
    QUOTE,
    root_at,
    step,
    tick_at,
)

SPACINGS: Final = {100: 1, 500: 10, 3_000: 60, 10_000: 200}
"""The pool ticks between two possible bounds, by the pool's fee in millionths."""

STEPS_MAX: Final = 128  # of one order; then its rest is cancelled
SPACINGS_PER_STEP: Final = 256  # Uniswap's contracts round there, so equal results need it


class Point:
    """A price on a curve, the liquidity in range there, and the steps taken to get there."""

    __slots__ = ("liquidity", "root", "steps", "tick")

    def __init__(self, root: int, tick: int, liquidity: int, steps: int = 0) -> None:
        self.root: Final = root
        self.tick: Final = tick
        self.liquidity: Final = liquidity
        self.steps: Final = steps

    def after(self, steps: int) -> "Point":
        """The same price, reached in so many steps."""
        return Point(self.root, self.tick, self.liquidity, steps)


class Bound:
    """A pool tick at which positions begin or end.

    net      the liquidity that comes into range if the price rises past it
    gross    the liquidity of all those positions
    outside  by counter, the growth on the side away from the price, but for a constant
    """

    __slots__ = ("gross", "net", "outside")

    def __init__(self, counters: int) -> None:
        self.net = 0
        self.gross = 0
        self.outside = [0] * counters


class Walk:
    """A planned swap of `base` against `quote`, the fee included, that ends at `end`.

    `parts` have, for each stretch, its liquidity, base and fee, and the bound that it crosses.
    """

    __slots__ = ("base", "end", "is_rising", "parts", "quote")

    def __init__(self, start: Point, is_rising: bool) -> None:
        self.is_rising: Final = is_rising
        self.end = start
        self.base = 0
        self.quote = 0
        self.parts: Final[list[tuple[int, int, int, Bound | None]]] = []


class Curve:
    """The state of a pool: its price `point`, and its `bounds` at the ascending pool `ticks`."""

    def __init__(self, fee_ppm: int, root: int = Q96) -> None:
        self.fee_ppm: Final = fee_ppm
        self.spacing: Final = SPACINGS[fee_ppm]
        self.point = Point(root, tick_at(root), 0)
        self.growth = [0, 0]
        self.bounds: Final[dict[int, Bound]] = {}
        self.ticks: Final[list[int]] = []

    def walk(
        self, start: Point, is_rising: bool, amount: int, limit: int, steps_max: int = STEPS_MAX
    ) -> Walk:
        """Plan a swap up to the root `limit`, of at most `amount` as input or below 0 as output."""
        walk = Walk(start, is_rising)
        root, tick, liquidity, steps = start.root, start.tick, start.liquidity, start.steps
        while amount and (root < limit if is_rising else root > limit) and steps < steps_max:
            stop = self._next_stop(tick, is_rising, liquidity)
            stop_root = root_at(stop)
            target = min(stop_root, limit) if is_rising else max(stop_root, limit)
            after, paid, got, fee = step(root, target, liquidity, amount, self.fee_ppm)
            amount += got if amount < 0 else -paid - fee
            base, quote = (got, paid + fee) if is_rising else (paid + fee, got)
            walk.base += base
            walk.quote += quote
            bound = self.bounds.get(stop) if after == stop_root else None
            walk.parts.append((liquidity, base, fee, bound))
            if bound is not None:
                liquidity += bound.net if is_rising else -bound.net
            if after == stop_root:
                tick, steps = stop if is_rising else stop - 1, steps + 1
            elif after != root and not root_at(tick) <= after < root_at(tick + 1):
                tick = tick_at(after)
            root = after
        walk.end = Point(root, tick, liquidity, steps)
        return walk

    def _next_stop(self, tick: int, is_rising: bool, liquidity: int) -> int:
        """The pool tick at which a step ends; without liquidity it goes right to the next bound."""
        place, span = bisect_right(self.ticks, tick), SPACINGS_PER_STEP * self.spacing
        if is_rising:
            stop = self.ticks[place] if place < len(self.ticks) else POOL_TICKS_MAX
            edge = ((tick + self.spacing) // span + 1) * span - self.spacing
            return min(stop, edge) if liquidity else stop
        stop = self.ticks[place - 1] if place else -POOL_TICKS_MAX
        return max(stop, tick // span * span) if liquidity else stop

    def commit(self, walk: Walk, surplus: int = 0) -> None:
        """Carry out a walk. Providers share a `surplus` of quote by the base that they traded."""
        assert surplus >= 0, "the pool never trades below its curve"
        growth = self.growth
        for liquidity, base, fee, bound in walk.parts:
            if liquidity:
                growth[QUOTE if walk.is_rising else BASE] += (fee << 128) // liquidity
            if liquidity and surplus:
                growth[QUOTE] += (surplus * base << 128) // (walk.base * liquidity)
            if bound is not None:
                bound.outside = _less(growth, bound.outside)
        self.point = walk.end.after(0)

    def change(self, lower: int, upper: int, liquidity: int) -> None:
        """Add liquidity between two pool ticks, or below 0 remove it."""
        self._change_bound(lower, liquidity, liquidity)
        self._change_bound(upper, -liquidity, liquidity)
        point = self.point
        if lower <= point.tick < upper:
            self.point = Point(point.root, point.tick, point.liquidity + liquidity)

    def _change_bound(self, tick: int, net: int, gross: int) -> None:
        if tick not in self.bounds:
            self.bounds[tick] = Bound(len(self.growth))
            insort(self.ticks, tick)
        bound = self.bounds[tick]
        bound.net += net
        bound.gross += gross
        if not bound.gross:
            del self.bounds[tick]
            del self.ticks[bisect_left(self.ticks, tick)]

    def add_counter(self) -> None:
        """Begin one more growth counter, at 0 in every range."""
        self.growth.append(0)
        for bound in self.bounds.values():
            bound.outside.append(0)

    def inside(self, lower: int, upper: int, growth: list[int]) -> list[int]:
        """The part of the whole `growth` that was earned between two bounds, but for a constant."""
        return _less(self._below(upper, growth), self._below(lower, growth))

    def _below(self, tick: int, growth: list[int]) -> list[int]:
        outside = self.bounds[tick].outside
        return outside if self.point.tick >= tick else _less(growth, outside)


def _less(whole: list[int], parts: list[int]) -> list[int]:
    return [whole[counter] - part for counter, part in enumerate(parts)]
