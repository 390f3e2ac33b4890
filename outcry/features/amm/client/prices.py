"""Converts between decimal prices and a pool's roots and pool ticks."""

from collections.abc import Callable
from fractions import Fraction
from typing import Final

from outcry.client.amounts import Amount, Grid, number
from outcry.client.prices.benchmarks import whole
from outcry.client.prices.price_check import Benchmark, PriceCheck, compare, rounded_text
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, root_at, root_of, tick_at
from outcry.primitives.liquidity.curve import SPACINGS

_ENDS: Final = {"0": -1, "inf": 1}


def bound_of(grid: Grid, price: Amount, spacing: int) -> int:
    """The nearest possible bound; "0" and "inf" are the curve's ends. Errors: `AmountOffGrid`."""
    last = POOL_TICKS_MAX // spacing * spacing
    if end := _ENDS.get(str(price).strip().lower()):
        return end * last
    ratio = Fraction(number(price, "price", grid.quote.symbol)) / _scale(grid)
    root = root_of(ratio.numerator, ratio.denominator)
    below = max(-last, min(last - spacing, tick_at(root) // spacing * spacing))
    return min(below, below + spacing, key=lambda tick: abs(root_at(tick) - root))


def bound_text(grid: Grid, tick: int) -> str:
    """The price at a pool tick, as `bound_of` reads it."""
    if abs(tick) > POOL_TICKS_MAX - max(SPACINGS.values()):
        return "inf" if tick > 0 else "0"
    return root_text(grid, root_at(tick))


def root_text(grid: Grid, root: int) -> str:
    """The price at a root."""
    return rounded_text(Fraction(root * root, 1 << 192) * _scale(grid))


def check_liquidity(
    grid: Grid, root: int, units_at: Callable[[int], tuple[int, int]], reference: Benchmark | None
) -> PriceCheck:
    """Compare a pool's price. `units_at` gives the base and quote of a deposit at any root."""

    def loss_at(price: Fraction) -> Fraction:
        fair = max(1, root_of(*(price / _scale(grid)).as_integer_ratio()))
        base, quote = (now - then for now, then in zip(units_at(root), units_at(fair), strict=True))
        return whole(base, grid.base) * price + whole(quote, grid.quote)

    price = Fraction(root * root, 1 << 192) * _scale(grid)
    return compare(grid.base.symbol, grid.quote.symbol, price, loss_at, [reference])


def _scale(grid: Grid) -> Fraction:
    return Fraction(10) ** (grid.base.decimals - grid.quote.decimals)
