"""Estimates an order in floats, without ticks, to choose the routes worth a quote.

Here a *root* is the square root of what the taker gets for one more unit, after the pool's fee. It
falls as an order proceeds, whichever side that is on.
"""

from collections.abc import Iterator
from functools import cached_property
from math import inf, sqrt

from outcry.features.amm.client.offers import Offers
from outcry.primitives.liquidity.arithmetic import PPM, Q96
from outcry.primitives.liquidity.lots import FINE

_SLACK = 1 + 1e-9  # so that an error of the floats never costs a whole lot


def _whole(units: float, lot: int) -> float:
    """Rounded up to lots."""
    return units if units == inf else -(-units / _SLACK // lot) * lot


class Estimate:
    """The best case of some `offers`. `rate` is that of their first unit, after all fees."""

    def __init__(self, offers: Offers) -> None:
        self.offers = offers
        self._kept = 1 - offers.ppm / PPM
        self.rate = offers.rate * self._kept

    def output(self, given: float) -> float:
        """The most that an order gets for so many units."""
        lot = self.offers.market.lot_units
        given += 1  # the fee before it was rounded down
        if self.offers.is_buying:
            return self._gross(given) * _SLACK // lot * lot * self._kept
        return self._gross(given * _SLACK // lot * lot) * self._kept

    def _gross(self, given: float) -> float:
        got = 0.0
        for takes, brings, root, liquidity in self.stretches():
            if given <= takes:
                return got + given * root * root / (1 + given * root / liquidity)
            given, got = given - takes, got + brings
        return got

    def input(self, got: float) -> float:
        """The least that an order gives for so many units."""
        lot, gross = self.offers.market.lot_units, (got - 1) / self._kept
        if self.offers.is_buying:
            return self._cost(_whole(gross, lot))
        return _whole(self._cost(gross), lot)

    def _cost(self, got: float) -> float:
        given = 0.0
        for takes, brings, root, liquidity in self.stretches():
            if got <= brings and (end := root - got / liquidity) > 0:
                return given + got / (root * end)
            given, got = given + takes, got - brings
        return inf

    def stretches(self) -> Iterator[tuple[float, float, float, float]]:
        """The input, output, first root and liquidity of each part of the offers, in order."""
        before, in_range = inf, 0
        for root, change, resting in self._stops:
            if in_range > 0:
                liquidity = in_range / FINE / self._net
                brings = liquidity * (before - root)
                yield brings / (before * root), brings, before, liquidity
            if resting:
                yield resting / (root * root), resting, root, inf
            before, in_range = root, in_range + change

    @cached_property
    def _net(self) -> float:
        curve = self.offers.depth.curve
        return 1.0 if curve is None else sqrt(1 - curve.fee_ppm / PPM)

    @cached_property
    def _stops(self) -> list[tuple[float, int, int]]:
        """By falling root: the liquidity that comes into range there, and the units that rest."""
        market, depth, net = self.offers.market, self.offers.depth, self._net
        lot, tick, is_buying = market.lot_units, market.tick_units, self.offers.is_buying
        if is_buying:
            stops = [(sqrt(lot / (at * tick)), 0, lots * lot) for at, lots in depth.asks]
        else:
            stops = [(sqrt(at * tick / lot), 0, lots * at * tick) for at, lots in depth.bids]
        if curve := depth.curve:
            sign = -1 if is_buying else 1
            stops.append((net * (int(curve.root) / Q96) ** sign, int(curve.liquidity), 0))
            stops += [
                (net * 1.0001 ** (sign * bound / 2), -sign * int(change), 0)
                for bound, change in curve.bounds
                if (bound > curve.tick) == is_buying
            ]
        return sorted(stops, reverse=True)
