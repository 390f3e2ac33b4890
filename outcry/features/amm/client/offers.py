"""Fills orders against a copy of a market's depth, to the unit as the validators would."""

from functools import cached_property
from typing import NamedTuple

from outcry.exchange.types.actions import PRICE_TICKS_MAX, SIZE_LOTS_MAX
from outcry.exchange.types.genesis import Market
from outcry.features.amm.types.responses import CurveView, MarketDepthView
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, PPM, ceil_div, root_at
from outcry.primitives.liquidity.curve import SPACINGS, Bound, Curve, Point
from outcry.primitives.liquidity.lots import NO_KEY, Quoter, Sweep


class Leg(NamedTuple):
    """One order of a conversion: it gives `given` units, and has `got` after the network's `fee`.

    `at_best` is what it would get, before that fee, if all traded at the best price. The pool
    fills `pool_lots` of it.
    """

    market: str
    given_token: int
    given: int
    got_token: int
    got: int
    fee: int
    at_best: int
    pool_lots: int


def is_possible(depth: MarketDepthView) -> bool:
    """Whether the prices of a depth are within the ranges that the arithmetic takes."""
    prices = [min(side)[0] for side in (depth.bids, depth.asks) if side]
    if min([*prices, depth.bid or 1, depth.ask or 1]) < 1:
        return False
    if (curve := depth.curve) is None:
        return True
    ticks = [-POOL_TICKS_MAX, *(tick for tick, _ in curve.bounds), POOL_TICKS_MAX]
    return (
        curve.fee_ppm in SPACINGS
        and ticks == sorted(ticks)
        and -POOL_TICKS_MAX <= curve.tick < POOL_TICKS_MAX
        and root_at(curve.tick) <= int(curve.root) <= root_at(curve.tick + 1)
    )


def curve_of(view: CurveView) -> Curve:
    """A curve to plan swaps with. It knows no earnings."""
    curve = Curve(view.fee_ppm)
    curve.point = Point(int(view.root), view.tick, int(view.liquidity))
    for tick, net in view.bounds:
        bound = curve.bounds[tick] = Bound(0)
        bound.net = int(net)
        curve.ticks.append(tick)
    return curve


class Offers:
    """The side of a market that a taker meets who gives `token`, and pays a fee of `ppm`.

    No order gets more than `rate` units for each that it gives, before that fee. A `curve` stands
    in for that of the depth. Methods return None if the order cannot be filled.
    """

    def __init__(
        self,
        market: Market,
        depth: MarketDepthView,
        token: int,
        ppm: int,
        curve: Curve | None = None,
    ) -> None:
        self.market, self.depth, self.token, self.ppm = market, depth, token, ppm
        self._curve, self.is_buying = curve, token == market.quote
        low, high = depth.band or (1, PRICE_TICKS_MAX)
        if self.is_buying:
            self._levels, self._sign, self._keys = depth.asks, -1, range(-high, 1 - low)
            self.rate = market.lot_units / (depth.ask * market.tick_units) if depth.ask else 0.0
        else:
            self._levels, self._sign, self._keys = depth.bids, 1, range(low, high + 1)
            self.rate = (depth.bid or 0) * market.tick_units / market.lot_units

    @cached_property
    def quoter(self) -> Quoter | None:
        """The pool's offers; None if it is empty."""
        if self.depth.curve is None:
            return None
        curve = self._curve or curve_of(self.depth.curve)
        return Quoter(curve, self.market.lot_units, self.market.tick_units, self.is_buying)

    @cached_property
    def _best_key(self) -> int:
        pool = NO_KEY if self.quoter is None else self.quoter.key_of(self.quoter.first)
        return max(pool, self._sign * self._levels[0][0]) if self._levels else pool

    def giving(self, units: int) -> Leg | None:
        """The largest order that gives at most `units`."""
        if not self.is_buying:
            return self.order(units // self.market.lot_units)
        lots = self._fill(SIZE_LOTS_MAX, units)[0]
        leg = self.order(lots)
        if leg and leg.given > units:  # as one order, the lots are rounded differently
            leg = self.order(lots - 1)
        elif leg and (units - leg.given) * lots >= leg.given and not self.order(lots + 1):
            return None  # the offers have ended, and not the money
        return leg if leg and leg.given <= units else None

    def getting(self, units: int) -> Leg | None:
        """The smallest order that gets at least `units`."""
        gross = (units - 1) * PPM // (PPM - self.ppm) + 1  # the fee is rounded down
        if self.is_buying:
            return self.order(ceil_div(gross, self.market.lot_units))
        lots = self._fill(SIZE_LOTS_MAX, gross - 1)[0] + 1
        legs = map(self.order, (lots, lots + 1))
        return next((leg for leg in legs if leg and leg.got >= units), None)

    def order(self, lots: int) -> Leg | None:
        """A fill-or-kill order of so many lots."""
        filled, quote, pool_lots = self._fill(min(lots, SIZE_LOTS_MAX), None)
        if not 0 < filled == lots:
            return None
        market = self.market
        base, best = lots * market.lot_units, abs(self._best_key) * market.tick_units
        if self.is_buying:
            given, token, gross, at_best = (
                quote,
                market.base,
                base,
                quote * market.lot_units // best,
            )
        else:
            given, token, gross, at_best = base, market.quote, quote, lots * best
        fee = gross * self.ppm // PPM
        return Leg(market.symbol, self.token, given, token, gross - fee, fee, at_best, pool_lots)

    def _fill(self, size: int, units: int | None) -> tuple[int, int, int]:
        """How many of `size` lots trade for at most `units` of quote, their cost, and the lots of
        the pool among them."""
        if self._best_key not in self._keys:
            return 0, 0, 0
        sweep = None if self.quoter is None else Sweep(self.quoter)
        missing, cost, tick_units = size, 0, self.market.tick_units
        for price, shown in [*self._levels, (self._sign * NO_KEY, 0)]:
            key = self._sign * price
            if sweep is not None and sweep.key >= (limit := max(key + 1, self._keys.start)):
                for at, lots in sweep.take(limit, missing, None if units is None else units - cost):
                    missing, cost = missing - lots, cost + at * lots * tick_units
                if sweep.key >= limit:
                    break
            if not missing or key not in self._keys:
                break
            lots = min(shown, missing)
            if units is not None:
                lots = min(lots, (units - cost) // (price * tick_units))
            missing, cost = missing - lots, cost + price * lots * tick_units
            if lots < shown:
                break
        return size - missing, cost, 0 if sweep is None else sweep.lots
