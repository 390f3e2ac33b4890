"""Chooses the pools of a split: those that fit into one transaction, and earn their gas."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import ceil, inf

from outcry.routing.router.flows import IMBALANCE_FINE, IMBALANCE_ROUGH, FlowProblem, FlowSplit
from outcry.routing.router.graph import PoolEdge, conflicts, connecting
from outcry.routing.router.plans import UNITS_MAX, RouteRequest
from outcry.routing.router.route import TRANSACTION_GAS

TOLL_PERCENT_MAX = 50
DOUBT_FACTOR = 3  # an edge whose surplus is so many times its gas stays without a trial
DETOUR_SHARE = 0.003  # of a dropped edge's flow: about the fee that it pays on another way
FITTINGS_MAX = 64  # rounds of making a split smaller; then only single paths remain


class PoolSelection:
    """The search for one order's split. `prices` are rough, and in the bought token."""

    def __init__(
        self, request: RouteRequest, edges: Sequence[PoolEdge], prices: Mapping[bytes, float]
    ) -> None:
        self._request, self._edges = request, edges
        self._prices = {token: price / prices[request.ends[1]] for token, price in prices.items()}
        self._gas_price = request.gas_price * self._prices[request.buy]
        self._solved: dict[frozenset[PoolEdge], FlowSplit] = {}

    def splits(self) -> Iterator[FlowSplit]:
        """The splits that are worth exact quotes."""
        # No pool gets more than the whole order, so gas takes at least this share of what it gets.
        worth = self._request.amount * self._prices[self._request.ends[0]]
        tolls = {edge: edge.gas * self._gas_price / worth for edge in self._edges}
        split = self._solve_tradable(self._edges, self._prices, tolls)
        split = self._fit(self._thin(self._solve(split.flows, split.prices)))
        if not split.is_balanced:
            return
        split = self._prune(split)
        yield self._solve(split.flows, split.prices, goal=IMBALANCE_FINE)
        tolls = {
            edge: (gas - edge.gas) * self._gas_price / split.flows[edge].worth
            for edge, gas in _gas(split).items()
        }
        if any(tolls.values()):  # it may pay to cross fewer ticks
            yield self._solve(split.flows, split.prices, tolls, IMBALANCE_FINE)

    def losses(self, edges: Sequence[PoolEdge]) -> list[float]:
        """For each edge, by which share the price over the others is worse; 1 without a price."""
        whole = self._solve(edges, self._prices)
        splits = (self._solve(_without(edges, [edge]), whole.prices) for edge in edges)
        return [
            max(0.0, 1 - (rest.value / whole.value) ** self._request.sign)
            if rest.is_balanced and 0 < rest.value * whole.value < inf
            else 1.0
            for rest in splits
        ]

    def _solve(
        self,
        edges: Iterable[PoolEdge],
        prices: dict[bytes, float],
        tolls: Mapping[PoolEdge, float] | None = None,
        goal: float = IMBALANCE_ROUGH,
        floor: float = -inf,
    ) -> FlowSplit:
        edges = connecting(list(edges), self._request.sell, self._request.buy)
        if not edges:
            return FlowSplit(-inf, prices, {}, is_balanced=False)
        key = frozenset(edges)
        if not tolls and goal == IMBALANCE_ROUGH and key in self._solved:
            return self._solved[key]
        shares = [min(tolls[edge], TOLL_PERCENT_MAX / 100) for edge in edges] if tolls else []
        split = FlowProblem(self._request, edges, shares).solve(prices, goal, floor)
        if not split.is_balanced:
            return split._replace(prices=prices)
        if not tolls:
            self._solved[key] = split
        return split

    def _solve_tradable(
        self,
        edges: Sequence[PoolEdge],
        prices: dict[bytes, float],
        tolls: Mapping[PoolEdge, float] | None = None,
    ) -> FlowSplit:
        """A split without conflicts, in which each pool pays for its input."""
        while True:
            split = self._solve(edges, prices, tolls)
            largest_first = sorted(split.flows, key=lambda edge: -split.flows[edge].worth)
            unusable = list(conflicts(largest_first)) or [
                edge
                for edge, sold in _inputs(split).items()
                if not edge.pool.quote(edge.side, edge.pool.takes(edge.side, sold))
            ]
            if not unusable:
                return split
            edges, prices = _without(edges, unusable), split.prices

    def _thin(self, split: FlowSplit) -> FlowSplit:
        """Do without all edges at once that seem to bring less than their gas, if that pays."""
        kept = [
            edge
            for edge, flow in split.flows.items()
            if flow.surplus + DETOUR_SHARE * flow.worth >= edge.gas * self._gas_price
        ]
        saving = self._gas_price * sum(edge.gas for edge in _without(split.flows, kept))
        trial = self._solve(kept, split.prices, floor=split.value - saving)
        return trial if trial.is_balanced else split

    def _fit(self, split: FlowSplit) -> FlowSplit:
        """Give up the edges or ticks that bring least, until one transaction holds the rest."""
        request = self._request
        spare = [edge for edge in self._edges if {edge.sell, edge.buy} == {*request.ends}]
        for _ in range(FITTINGS_MAX):
            gas = _gas(split)
            if not split.is_balanced or self._fits(gas):
                break
            spare = _without(spare, gas)
            heavy = max(gas, key=gas.__getitem__)
            if gas[heavy] - heavy.gas > request.gas_max / 3 and len(heavy.ranges) > 1:
                shorter = replace(heavy, ranges=heavy.ranges[: len(heavy.ranges) * 3 // 4])
                edges = [*_without(gas, [heavy]), shorter]
            else:
                dropped = max(1, (len(gas) - request.hops_max) // 2)
                edges = _weakest_first(split, gas, DETOUR_SHARE)[dropped:]
            split = self._solve_tradable(edges + spare, split.prices)
        return split

    def _prune(self, split: FlowSplit) -> FlowSplit:
        """Try to do without each doubtful edge, the weakest first."""
        gas, tried = _gas(split), set[PoolEdge]()
        while untried := _without(_weakest_first(split, gas), tried):
            tried.add(edge := untried[0])
            saving_max = DOUBT_FACTOR * gas[edge] * self._gas_price
            if split.flows[edge].surplus >= saving_max:
                break
            rest, floor = _without(gas, [edge]), split.value - saving_max
            trial = self._solve(rest, split.prices, floor=floor)
            if trial.is_balanced and self._fits(less := _gas(trial)):
                saving = (_total(gas) - _total(less)) * self._gas_price
                if trial.value + saving > split.value:
                    split, gas = trial, less
        return split

    def _fits(self, gas: Mapping[PoolEdge, int]) -> bool:
        return len(gas) <= self._request.hops_max and _total(gas) <= self._request.gas_max


def _inputs(split: FlowSplit) -> dict[PoolEdge, int]:
    return {edge: ceil(min(flow.sold, UNITS_MAX)) for edge, flow in split.flows.items()}


def _gas(split: FlowSplit) -> dict[PoolEdge, int]:
    return {edge: edge.pool.gas(edge.side, sold) for edge, sold in _inputs(split).items()}


def _total(gas: Mapping[PoolEdge, int]) -> int:
    return TRANSACTION_GAS + sum(gas.values()) if any(edge.pool.call for edge in gas) else 0


def _weakest_first(
    split: FlowSplit, gas: Mapping[PoolEdge, int], share: float = 0
) -> list[PoolEdge]:
    """The edges by what one gas brings: their surplus, and a `share` of their flow."""
    gains = {edge: flow.surplus + share * flow.worth for edge, flow in split.flows.items()}
    return sorted(gas, key=lambda edge: gains[edge] / gas[edge] if gas[edge] else inf)


def _without(edges: Iterable[PoolEdge], unwanted: Iterable[PoolEdge]) -> list[PoolEdge]:
    excluded = set(unwanted)
    return [edge for edge in edges if edge not in excluded]
