"""The best route over the pools of one block.

    route = SplitRouter(pools).sell(usdc, weth, 20_000 * 10**6, gas_price, gas_max)

Floats propose splits and single paths, and exact quotes choose among them.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property
from itertools import islice

from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.router.graph import PoolEdge, connecting, deepest_prices
from outcry.routing.router.paths import single_paths
from outcry.routing.router.plans import UNITS_MAX, RoutePlan, RouteRequest
from outcry.routing.router.route import HOPS_ITEMS_MAX, SwapRoute
from outcry.routing.router.selection import PoolSelection
from outcry.routing.venues.base import VenuePool

TOKENS_ITEMS_MAX = 64  # of a search, the most liquid ones; from 100 on, OpenBLAS would use threads


class SplitRouter:
    """Routes and prices. A `gas_price` is in units of the bought token."""

    def __init__(self, pools: Sequence[VenuePool], hops_max: int = HOPS_ITEMS_MAX) -> None:
        self._sides = [(pool, side) for pool in pools for side in (0, 1)]
        self._hops_max = hops_max

    def sell(
        self, sell: bytes, buy: bytes, amount: int, gas_price: float, gas_max: int
    ) -> SwapRoute | None:
        """The route that pays most for an amount, after gas; None if the pools do not take it.

        If only Outcry trades, less than a lot may stay unsold.
        """
        return self._best(
            RouteRequest(sell, buy, amount, False, gas_price, gas_max, self._hops_max)
        )

    def buy(
        self, sell: bytes, buy: bytes, amount: int, gas_price: float, gas_max: int
    ) -> SwapRoute | None:
        """The cheapest route, with gas, that pays at least an amount; None if there is none."""
        return self._best(RouteRequest(sell, buy, amount, True, gas_price, gas_max, self._hops_max))

    def price(self, token: bytes, unit: bytes) -> float | None:
        """The units of `unit` for one of `token` in the deepest pools, before their fees."""
        edges = (PoolEdge.of(pool, side, pool.offers(side)) for pool, side in self._sides)
        return deepest_prices(edges, unit).get(token)

    @cached_property
    def _edges(self) -> dict[tuple[int, int], PoolEdge]:
        edges = (PoolEdge.of(pool, side, pool.ranges(side)) for pool, side in self._sides)
        return {(id(edge.pool), edge.side): edge for edge in edges if edge.ranges}

    def _best(self, request: RouteRequest) -> SwapRoute | None:
        edges, prices = self._usable(request.sell, request.buy)
        if not edges or not 0 < request.amount <= UNITS_MAX:
            return None
        selection = PoolSelection(request, edges, prices)
        plans = single_paths(request, edges, prices)
        for split in selection.splits():
            plans.append({edge: flow.sold for edge, flow in split.flows.items()})

        def net(route: SwapRoute) -> float:
            cost = route.gas * request.gas_price
            if request.is_exact_output:
                return -route.sold * prices[request.sell] - cost
            return route.bought * request.amount / route.sold - cost

        routes = [route for inputs in plans if (route := RoutePlan(request, inputs).route())]
        best = max(routes, key=net, default=None)
        return best and self._with_gains(best, routes, selection)

    def _usable(self, sell: bytes, buy: bytes) -> tuple[list[PoolEdge], dict[bytes, float]]:
        """The edges that a route may take, and the prices of their tokens in the bought one."""
        edges = [
            edge
            for edge in self._edges.values()
            if edge.sell != buy and edge.buy not in (sell, edge.sell)
            if edge.pool.call or (edge.sell, edge.buy) == (sell, buy)  # no token changes places
        ]
        prices = deepest_prices(connecting(edges, sell, buy), buy)
        tokens = {sell, *islice(prices, TOKENS_ITEMS_MAX - 1)} if sell in prices else set()
        return [edge for edge in edges if edge.sell in tokens and edge.buy in tokens], prices

    def _with_gains(
        self, route: SwapRoute, others: Sequence[SwapRoute], selection: PoolSelection
    ) -> SwapRoute:
        """A hop's gain is over the route's other pools, or over another route without its pool."""
        losses = selection.losses([self._edges[id(hop.pool), hop.side] for hop in route.hops])
        rivals = [
            (one.bought * route.sold // one.sold, {hop.pool.address for hop in one.hops})
            for one in others
        ]
        hops, bought = [], route.bought
        for hop, loss in zip(route.hops, losses, strict=True):
            rival = max((pays for pays, used in rivals if hop.pool.address not in used), default=0)
            gain = min(bought if loss == 1 else int(loss * bought), bought - rival)
            hops.append(replace(hop, gain=max(0, gain)))
        return replace(route, hops=tuple(hops))


def impact_ppm(route: SwapRoute) -> int:
    """How much less a route pays than it would at its pools' first prices, after their fees."""
    real, ideal = defaultdict[bytes, float](float), defaultdict[bytes, float](float)
    real[route.sell] = ideal[route.sell] = 1
    for hop in route.hops:
        edge = PoolEdge.of(hop.pool, hop.side, hop.pool.ranges(hop.side))
        at_best = max(hop.bought, hop.sold * edge.price * (1 - hop.pool.fee_ppm / PPM))
        real[hop.buy] += hop.bought
        ideal[hop.buy] += at_best * ideal[hop.sell] / real[hop.sell]
    return round(PPM * (1 - real[route.buy] / ideal[route.buy])) if route.hops else 0
