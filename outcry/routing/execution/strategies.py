"""When a swap trades, and how much.

A strategy gives the present slice a weight, and each later one counts as 1. So what a slice misses
is spread over the others, and the last one takes the rest.
"""

from collections.abc import Awaitable, Callable
from fractions import Fraction
from random import Random

from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.execution.swap import Swap
from outcry.routing.intent import Strategy, SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.quoting import VenueReader, VenueSnapshot

WEIGHT_FACTOR = 4.0  # bounds a weight and its inverse, so that faked trades move little
DELAY_S_MAX = 12.0  # of a swap in one slice, with random timing
VOLUME_INTERVALS = 10  # before a slice: their mean is the usual volume


def slice_times(terms: SwapTerms, begun_s: float, rng: Random) -> list[float]:
    """One time in each of equal intervals: its start, or with random timing in its first half."""
    interval_s = terms.within_s / terms.slices
    delay_s = interval_s / 2 if LEVELS[terms.protection].has_random_times else 0
    if terms.slices == 1:
        delay_s = min(delay_s, DELAY_S_MAX)
    return [begun_s + n * interval_s + rng.uniform(0, delay_s) for n in range(terms.slices)]


async def slice_size(
    swap: Swap, snapshot: VenueSnapshot, reader: VenueReader, now_s: float, rng: Random
) -> int:
    """The amount to trade now."""
    later = sum(time_s > now_s for time_s in swap.times_s)
    if not later:
        return swap.left
    weight = await _WEIGHTS[swap.terms.strategy](swap, snapshot, reader, now_s)
    weight = min(max(weight, 1 / WEIGHT_FACTOR), WEIGHT_FACTOR)
    if LEVELS[swap.terms.protection].has_random_sizes:
        weight *= rng.uniform(0.5, 1.5)
    return max(1, swap.left * Fraction(weight) // (Fraction(weight) + later))


async def _even(*_: object) -> float:
    return 1.0


async def _by_volume(
    swap: Swap, snapshot: VenueSnapshot, reader: VenueReader, now_s: float
) -> float:
    """Others' volume in the last interval, as a multiple of the usual one."""

    async def mean(intervals: int) -> float:
        since_s = now_s - intervals * swap.terms.within_s / swap.terms.slices
        own = sum(fill.sold for fill in swap.fills if fill.time_s > since_s)
        return max(0, await reader.volume(snapshot, since_s) - own) / intervals

    usual = await mean(VOLUME_INTERVALS)
    return await mean(1) / usual if usual else 1.0


async def _by_price(swap: Swap, snapshot: VenueSnapshot, *_: object) -> float:
    """`WEIGHT_FACTOR` if the price is better than at the start by the slippage, its inverse if it
    is so much worse.
    """
    route = snapshot.search(swap.order.amount)
    if route is None:
        return 0.0
    gain = route.bought * swap.quoted_sold / (route.sold * swap.quoted_bought) - 1
    return float(WEIGHT_FACTOR ** min(1.0, gain * PPM / max(1, swap.terms.slippage_ppm)))


_Weigh = Callable[[Swap, VenueSnapshot, VenueReader, float], Awaitable[float]]
_WEIGHTS: dict[Strategy, _Weigh] = {
    "immediate": _even,
    "twap": _even,
    "vwap": _by_volume,
    "adaptive": _by_price,
}
