"""The best split over given pools, without gas, in floats.

At any prices of the tokens, each pool trades until its marginal rate is their ratio. The order's
worth plus the pools' surplus is convex in the prices, and least where the flows of every token
balance. Those flows are the best split.
"""

from collections.abc import Mapping, Sequence
from math import inf
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from outcry.routing.router.graph import PoolEdge
from outcry.routing.router.plans import RouteRequest

NEWTON_STEPS_MAX = 100
LINE_STEPS_MAX = 30
RADIUS_FIRST, RADIUS_MAX = 0.01, 0.9  # the share by which one step may change a price
ROUNDING_SHARE = 1e-14  # a smaller change is lost in rounding
# These are shares of the order's worth.
IMBALANCE_FINE = 1e-6
IMBALANCE_ROUGH = 3e-4  # enough to compare values, whose error is about its square
IMBALANCE_ACCEPTED = 1e-3  # with more, the pools cannot trade the amount
NEGLIGIBLE_SHARE = 1e-6  # an edge with less is unused

Floats = NDArray[np.float64]


class EdgeFlow(NamedTuple):
    """An edge's input in units, the worth of that, and the least that the split gains by it."""

    sold: float
    worth: float
    surplus: float


class FlowSplit(NamedTuple):
    """The used edges. `value` is the output, or minus the input if the output is exact. Prices
    and worths are in the same token.
    """

    value: float
    prices: dict[bytes, float]
    flows: dict[PoolEdge, EdgeFlow]
    is_balanced: bool


class _DualPoint(NamedTuple):
    """The trades at some prices. `excess` is by token, the arrays after it are by range."""

    value: float
    prices: Floats
    excess: Floats
    spent: Floats
    surplus: Floats
    curvature: Floats


class FlowProblem:
    """One order over some edges. An edge's toll is a share of its output that does not count."""

    def __init__(
        self, request: RouteRequest, edges: Sequence[PoolEdge], tolls: Sequence[float] = ()
    ) -> None:
        self._edges, self._amount = edges, float(request.sign * request.amount)
        # Token 0 has the exact amount, and token 1 the price 1.
        self._tokens = list(dict.fromkeys([*request.ends, *(edge.buy for edge in edges)]))
        numbers = {token: number for number, token in enumerate(self._tokens)}
        self._edge = np.repeat(np.arange(len(edges)), [len(edge.ranges) for edge in edges])
        self._sell = np.array([numbers[edge.sell] for edge in edges])[self._edge]
        self._buy = np.array([numbers[edge.buy] for edge in edges])[self._edge]
        self._pair = self._sell * len(numbers) + self._buy
        ranges = np.concatenate([edge.table for edge in edges]).T.copy()
        if tolls:
            ranges *= np.sqrt(1 - np.array(tolls))[self._edge]
        self._upper, self._lower, self._size = ranges

    @np.errstate(all="ignore")  # what overflows never balances
    def solve(self, prices: Mapping[bytes, float], goal: float, floor: float) -> FlowSplit:
        """Newton's method from these prices, until the imbalance is below `goal`, or the value
        below `floor`: it only falls.
        """
        start = np.array([prices[token] for token in self._tokens])
        point, radius = self._at(start / start[1]), RADIUS_FIRST
        for _ in range(NEWTON_STEPS_MAX):
            if point.value < floor or not self._imbalance(point) > goal:
                break
            step = self._newton_step(point, radius)
            point, length = self._line_search(point, step)
            if not length * abs(step).max() > ROUNDING_SHARE:
                break
            radius = min(RADIUS_MAX, radius * max(0.25, 3 * length))
        found = {**prices, **dict(zip(self._tokens, point.prices.tolist(), strict=True))}
        spent, surplus = (np.bincount(self._edge, x).tolist() for x in (point.spent, point.surplus))
        least = NEGLIGIBLE_SHARE * self._worth(point)
        flows = {
            edge: EdgeFlow(worth / found[edge.sell], worth, gain)
            for edge, worth, gain in zip(self._edges, spent, surplus, strict=True)
            if least < worth < inf
        }
        is_balanced = point.value >= floor and self._imbalance(point) < IMBALANCE_ACCEPTED
        return FlowSplit(point.value, found, flows, is_balanced)

    def _at(self, prices: Floats) -> _DualPoint:
        paid_in = prices[self._buy]
        ratio = prices[self._sell] / paid_in
        wanted, size = np.sqrt(ratio), self._size * paid_in
        root = np.minimum(np.maximum(wanted, self._lower), self._upper)
        got = size * (self._upper - root)
        spent = got * ratio / (root * self._upper)
        count, order, surplus = len(prices), self._amount * prices[0], got - spent
        excess = np.asarray(np.bincount(self._buy, got, count), np.float64)
        excess -= np.bincount(self._sell, spent, count)
        excess[0] += order
        excess[1] = 0
        curvature = (root == wanted) * size * root
        return _DualPoint(float(order + surplus.sum()), prices, excess, spent, surplus, curvature)

    def _worth(self, point: _DualPoint) -> float:
        return abs(self._amount * float(point.prices[0]))

    def _imbalance(self, point: _DualPoint) -> float:
        return float(abs(point.excess).sum() / self._worth(point))

    def _newton_step(self, point: _DualPoint, radius: float) -> Floats:
        """The share by which to change each price. The damping keeps it below `radius`."""
        count = len(self._tokens)
        links = np.bincount(self._pair, point.curvature, count * count).reshape(count, count)
        hessian = (links + links.T) / -2
        damping = abs(point.excess) / radius + NEGLIGIBLE_SHARE * self._worth(point)
        hessian.flat[:: count + 1] = damping - hessian.sum(0) * (1 + 1e-12)
        hessian[1], hessian[:, 1], hessian[1, 1] = 0, 0, 1
        try:
            return np.asarray(np.linalg.solve(hessian, -point.excess), np.float64)
        except np.linalg.LinAlgError:
            return np.zeros(count)

    def _line_search(self, start: _DualPoint, step: Floats) -> tuple[_DualPoint, float]:
        """A point near the lowest one along a step, and its share of the step; 0 if it is stuck.

        It goes by slopes: beside a deep pool, differences of values are lost in rounding.
        """
        first = float((start.excess * step).sum())
        best, low, high, length = start, 0.0, 1.0, 1.0
        for _ in range(LINE_STEPS_MAX if first < 0 else 0):
            factors = 1 + length * step
            point = self._at(start.prices * factors)
            slope = float((point.excess * step / factors).sum())
            if slope <= 0:
                best, low = point, length
                if length == 1 or slope > 0.9 * first:
                    return point, length
            elif point.value < start.value and slope < -10 * first:
                return point, length
            else:
                high = length
            length = low + (high - low) / (2 if low else 4)
        return best, 0.0
