"""Prices and amounts on a stretch of constant liquidity.

A *root* is the square root of a price in Q64.96, a *pool tick* a power of 1.0001. The formulas are
those of section 6 of the Uniswap v3 whitepaper. Every rounding favours the pool, and nothing wraps.
"""

from math import isqrt, log
from typing import Final

Q96: Final = 1 << 96
PPM: Final = 1_000_000
POOL_TICKS_MAX: Final = 887_272  # to either side of the price 1
CACHED_ROOTS_MAX: Final = 65_536  # then the cache begins anew
BASE: Final = 0
QUOTE: Final = 1

_LOG_OF_TICK: Final = log(1.0001) / 2


def ceil_div(dividend: int, divisor: int) -> int:
    """The quotient, rounded up."""
    return -(-dividend // divisor)


def _factors() -> list[int]:
    """1.0001 to the powers -1/2, -1, -2, -4 and so on, in Q128, rounded to the nearest."""
    factors, exact = [], isqrt((10_000 << 1024) // 10_001)
    for _ in range(POOL_TICKS_MAX.bit_length()):
        factors.append((exact + (1 << 383)) >> 384)
        exact = exact * exact >> 512
    return factors


_FACTORS: Final = _factors()
_ROOTS: Final[dict[int, int]] = {}


def root_at(tick: int) -> int:
    """The root at a pool tick. Errors: ValueError."""
    root = _ROOTS.get(tick)
    if root is not None:
        return root
    if abs(tick) > POOL_TICKS_MAX:
        raise ValueError(f"there is no pool tick {tick}")
    product = 1 << 128
    for bit, factor in enumerate(_FACTORS):
        if abs(tick) >> bit & 1:
            product = product * factor >> 128
    if len(_ROOTS) >= CACHED_ROOTS_MAX:
        _ROOTS.clear()
    root = _ROOTS[tick] = ceil_div(((1 << 256) - 1) // product if tick > 0 else product, 1 << 32)
    return root


LOWEST_ROOT: Final = root_at(-POOL_TICKS_MAX)
HIGHEST_ROOT: Final = root_at(POOL_TICKS_MAX)


def tick_at(root: int) -> int:
    """The last pool tick at or below a root. Errors: ValueError."""
    if not LOWEST_ROOT <= root < HIGHEST_ROOT:
        raise ValueError(f"no pool tick has the root {root}")
    guess = int(log(root / Q96) // _LOG_OF_TICK)  # the float only guesses; integers decide
    tick = max(-POOL_TICKS_MAX, min(POOL_TICKS_MAX, guess))
    while root_at(tick) > root:
        tick -= 1
    while root_at(tick + 1) <= root:
        tick += 1
    return tick


def root_of(quote: int, base: int) -> int:
    """The root of the price `quote / base`, rounded down, or the nearest that a pool can have."""
    return max(LOWEST_ROOT + 1, min(HIGHEST_ROOT - 1, isqrt((quote << 192) // base)))


def between(token: int, one: int, other: int, liquidity: int, is_paid_in: bool) -> int:
    """The amount of a token between two roots: rounded up if the pool gets it, else down."""
    product = liquidity * abs(one - other)
    if token == QUOTE:
        return -(-product >> 96) if is_paid_in else product >> 96
    return ceil_div(product << 96, one * other) if is_paid_in else (product << 96) // (one * other)


def moved(token: int, root: int, liquidity: int, gained: int) -> int:
    """The root after the pool has gained so much of a token, or lost it if that is below 0.

    Errors: ValueError if the curve does not reach so far.
    """
    if root > 0 and liquidity > 0:
        if token == QUOTE and (after := root + (gained << 96) // liquidity) > 0:
            return after
        if token == BASE and (divisor := (liquidity << 96) + gained * root) > 0:
            return ceil_div(liquidity * root << 96, divisor)
    raise ValueError("the curve does not reach so far")


def step(
    root: int, target: int, liquidity: int, amount: int, fee_ppm: int
) -> tuple[int, int, int, int]:
    """Swap towards the root `target`: the new root, the input, the output and the fee.

    `amount` is the most input with its fee, or below 0 the most output.
    """
    into, out = (QUOTE, BASE) if target > root else (BASE, QUOTE)
    is_input = amount >= 0
    token, gained = (into, amount * (PPM - fee_ppm) // PPM) if is_input else (out, amount)
    whole = between(token, root, target, liquidity, is_input)
    after = target if abs(gained) >= whole else moved(token, root, liquidity, gained)
    paid = whole if is_input and after == target else between(into, root, after, liquidity, True)
    got = between(out, root, after, liquidity, False) if is_input else min(whole, -amount)
    if is_input and after != target:
        return after, paid, got, amount - paid
    return after, paid, got, ceil_div(paid * fee_ppm, PPM - fee_ppm)


def amounts_of(
    root: int, lower: int, upper: int, liquidity: int, is_paid_in: bool
) -> tuple[int, int]:
    """The base and the quote of liquidity between two pool ticks, if the pool is at `root`."""
    low, high = root_at(lower), root_at(upper)
    root = max(low, min(high, root))
    return (
        between(BASE, root, high, liquidity, is_paid_in),
        between(QUOTE, low, root, liquidity, is_paid_in),
    )


def liquidity_for(root: int, lower: int, upper: int, base: int, quote: int) -> int:
    """The most liquidity between two pool ticks that these amounts pay for."""
    low, high = root_at(lower), root_at(upper)
    root = max(low, min(high, root))
    limits = []
    if root < high:
        limits.append(base * root * high // (high - root << 96))
    if root > low:
        limits.append((quote << 96) // (root - low))
    return min(limits)
