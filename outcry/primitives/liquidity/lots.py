"""A curve as a maker of whole lots at whole ticks.

    asks = Quoter(curve, lot_units, tick_units, is_ask=True)
    sweep = Sweep(asks)
    sweep.take(-10_050, 3_500)      # [(price, lots), ...]; the curve is unchanged
    sweep.commit()

As in a book, a *key* grows with priority: it is the price of a bid, or the negated price of an ask.
The curve counts in 2^-32 units, because in whole ones a step could round a lot by several ticks.
"""

from typing import Final

from outcry.primitives.liquidity.arithmetic import HIGHEST_ROOT, LOWEST_ROOT, PPM, ceil_div, root_of
from outcry.primitives.liquidity.curve import STEPS_MAX, Curve, Point, Walk

FINE: Final = 1 << 32  # parts of a unit in the curve's amounts
NO_KEY: Final = -(2**62)  # in place of a key, if the pool has no lot
PRICE_TICKS_MAX: Final = 2**40  # the pool asks for no more, and bids no more
FREE_SWAPS_MAX: Final = 3  # up to one price; if rounding needs more, each costs a step
FINE_LEVELS_MAX: Final = 100  # of a depth; each further one reaches a quarter farther

_SPARE_LOTS: Final = 3  # that a plan tries beyond its money: the last lot, and two for rounding


class Swap:
    """A walk over whole `lots`, for `ticks` together; 0 ticks if the pool cannot trade them."""

    __slots__ = ("lots", "ticks", "walk")

    def __init__(self, walk: Walk, lots: int, ticks: int) -> None:
        self.walk: Final = walk
        self.lots: Final = lots
        self.ticks: Final = ticks


class Quoter:
    """The asks or the bids of a curve. `first` is the next lot, as of the last `refresh`."""

    def __init__(self, curve: Curve, lot_units: int, tick_units: int, is_ask: bool) -> None:
        self.curve: Final = curve
        self.is_ask: Final = is_ask
        self.tick_units: Final = tick_units
        self.lot: Final = lot_units * FINE
        self.tick: Final = tick_units * FINE
        self._end: Final = HIGHEST_ROOT - 1 if is_ask else LOWEST_ROOT + 1
        self.first = self.swap(curve.point, 1)

    def refresh(self) -> int:
        """Follow a change of the curve; the key of the next lot."""
        self.first = self.swap(self.curve.point, 1)
        return self.key_of(self.first)

    def key_of(self, lot: Swap) -> int:
        """The key of a swap of one lot."""
        return (-lot.ticks if self.is_ask else lot.ticks) or NO_KEY

    def swap(self, start: Point, lots: int) -> Swap:
        """Plan to trade so many lots at the curve's price with its fee, rounded for the pool."""
        base, most = lots * self.lot, lots * PRICE_TICKS_MAX
        walk = self.curve.walk(start, self.is_ask, -base if self.is_ask else base, self._end)
        if self.is_ask:
            ticks = ceil_div(walk.quote, self.tick)
        else:
            ticks = min(walk.quote // self.tick, most)
        return Swap(walk, lots, ticks if walk.base == base and ticks <= most else 0)

    def lots_before(self, start: Point, price: int, lots: int) -> int:
        """How many of `lots` trade before the marginal price, with the fee, is `price`."""
        return self._lots(start, price, (-lots if self.is_ask else lots) * self.lot)

    def lots_for(self, start: Point, price: int, ticks: int) -> int:
        """How many lots trade before a marginal `price`, for at most so many ticks together."""
        return self._lots(start, price, (ticks if self.is_ask else -ticks) * self.tick)

    def _lots(self, start: Point, price: int, amount: int) -> int:
        net, quote = PPM - self.curve.fee_ppm, price * self.tick
        if self.is_ask:
            limit = root_of(quote * net, self.lot * PPM)
        else:
            limit = root_of(quote * PPM, self.lot * net)
        return self.curve.walk(start, self.is_ask, amount, limit).base // self.lot


class Sweep:
    """The trades of one order with a pool, planned piece by piece and then carried out at once.

    key     of the pool's next lot
    is_cut  the order has used up its steps, and gets that lot no more
    lots    all that it has taken, for `ticks` together
    """

    def __init__(self, quoter: Quoter) -> None:
        self.quoter: Final = quoter
        self.key = quoter.key_of(quoter.first)
        self.is_cut = False
        self.lots = 0
        self.ticks = 0
        self._point = quoter.curve.point
        self._next = quoter.first
        self._swaps: Final[list[Swap]] = []
        self._turns = 0
        self._tried = 0  # the steps of a swap for which the money was not enough

    @property
    def steps(self) -> int:
        """The work of planning so far: the steps on the curve, and one for each `take`."""
        return max(self._point.steps, self._next.walk.end.steps, self._tried) + self._turns

    def take(self, limit_key: int, lots: int, units: int | None = None) -> list[tuple[int, int]]:
        """Plan to trade all lots with at least this key; (price, lots) of each fill, in order.

        `lots` are all that the order has left. It trades at most `units` of the quote token.
        """
        limit_key = max(limit_key, -PRICE_TICKS_MAX if self.quoter.is_ask else 1)
        budget = lots * PRICE_TICKS_MAX if units is None else units // self.quoter.tick_units
        fills: list[tuple[int, int]] = []
        free = len(self._swaps) + FREE_SWAPS_MAX
        self._turns += 1
        while lots and self.key >= limit_key and not self.is_cut and self._next.ticks <= budget:
            swap = self._all_but_last(abs(limit_key), lots, budget) or self._next
            self._swaps.append(swap)
            self._point = swap.walk.end
            if len(self._swaps) > free:
                self._point = self._point.after(self._point.steps + 1)
            self.lots += swap.lots
            self.ticks += swap.ticks
            lots -= swap.lots
            budget -= swap.ticks
            fills += _fills(swap)
            if lots:
                self._look_ahead()
        return fills

    def _all_but_last(self, price: int, lots: int, budget: int) -> Swap | None:
        """One swap of several lots, none of them better than the first; None if there is none.

        The last lot is left to trade at its own price, which stop orders and candles then see.
        """
        quoter, start = self.quoter, self._point
        if lots * self._next.ticks > budget:
            lots = min(lots, self._affordable(price, budget) + _SPARE_LOTS)
        swap = self._several(quoter.lots_before(start, price, lots) - 1 if lots > 1 else 0)
        if swap is not None and swap.ticks > budget:
            self._tried = max(self._tried, swap.walk.end.steps)
            swap = self._several(min(self._affordable(price, budget), swap.lots) - 1)
        if swap is None or swap.ticks > budget:
            return None
        excess = swap.ticks - price * swap.lots
        return swap if (excess <= 0 if quoter.is_ask else excess >= 0) else None

    def _affordable(self, price: int, budget: int) -> int:
        on_curve = self.quoter.lots_for(self._point, price, budget)
        at_first = budget // self._next.ticks
        return min(on_curve, at_first) if self.quoter.is_ask else max(on_curve, at_first)

    def _several(self, lots: int) -> Swap | None:
        if lots <= 1:
            return None
        swap, at_first = self.quoter.swap(self._point, lots), self._next.ticks * lots
        ticks = max(swap.ticks, at_first) if self.quoter.is_ask else min(swap.ticks, at_first)
        return Swap(swap.walk, lots, ticks) if swap.ticks else None

    def _look_ahead(self) -> None:
        quoter = self.quoter
        lot = self._next = quoter.swap(self._point, 1)
        if not lot.ticks and lot.walk.end.steps >= STEPS_MAX:
            lot = quoter.swap(self._point.after(0), 1)
            self.is_cut = True
        self.key = quoter.key_of(lot)

    def commit(self, price: int = 0) -> None:
        """Move the curve. With a `price`, all lots trade at it, as in an auction."""
        quoter = self.quoter
        for swap in self._swaps:
            surplus = (price * swap.lots or swap.ticks) * quoter.tick - swap.walk.quote
            quoter.curve.commit(swap.walk, surplus if quoter.is_ask else -surplus)


def _fills(swap: Swap) -> list[tuple[int, int]]:
    """The lots of a swap at two neighbouring prices, the taker's better one first."""
    price, dearer = swap.ticks // swap.lots, swap.ticks % swap.lots
    if not dearer:
        return [(price, swap.lots)]
    low, high = (price, swap.lots - dearer), (price + 1, dearer)
    return [low, high] if swap.walk.is_rising else [high, low]


def depth(quoter: Quoter, levels: int, step: int = 1) -> list[tuple[int, int]]:
    """(key, lots) of the best levels that one order can reach, in multiples of `step` ticks."""
    sweep = Sweep(quoter)
    found: list[tuple[int, int]] = []
    while len(found) < levels and sweep.key != NO_KEY and not sweep.is_cut:
        edge, before = sweep.key // step * step, sweep.lots
        if len(found) >= FINE_LEVELS_MAX:
            far = max(edge - (found[0][0] - edge) // 4, -PRICE_TICKS_MAX if quoter.is_ask else step)
            edge = min(edge, far // step * step)
        sweep.take(edge, 1 << 64)
        found.append((edge, sweep.lots - before))
    return found
