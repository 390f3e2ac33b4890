"""Turns the proportions that a search has found into a route, by exact quotes."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from graphlib import TopologicalSorter

from outcry.routing.router.graph import PoolEdge, connecting
from outcry.routing.router.route import Hop, SwapRoute

UNITS_MAX = 2**255 - 1  # no pool takes more
WIDENINGS_MAX = 80  # doublings of the step by which a guessed input rises until it is enough
SHARE_ONE = 2**52


@dataclass(frozen=True)
class RouteRequest:
    """What a route is to do. `gas_price` is in units of the bought token."""

    sell: bytes
    buy: bytes
    amount: int
    is_exact_output: bool
    gas_price: float
    gas_max: int
    hops_max: int

    @property
    def ends(self) -> tuple[bytes, bytes]:
        """The token whose amount is exact, and the other one."""
        return (self.buy, self.sell) if self.is_exact_output else (self.sell, self.buy)

    @property
    def sign(self) -> int:
        """1 if more of that other token is better, otherwise -1."""
        return -1 if self.is_exact_output else 1


class RoutePlan:
    """Edges without conflicts, and about how much each of them gets."""

    def __init__(self, request: RouteRequest, inputs: Mapping[PoolEdge, float]) -> None:
        self._request = request
        edges = connecting(list(inputs), request.sell, request.buy)
        tokens, totals = TopologicalSorter[bytes](), defaultdict[bytes, float](float)
        for edge in edges:
            tokens.add(edge.buy, edge.sell)
            totals[edge.sell] += inputs[edge]
        self._guess = int(totals[request.sell])
        self._shares = {token: dict[PoolEdge, int]() for token in tokens.static_order()}
        # What an edge leaves goes to the later ones: so Outcry is first, and the largest last.
        for edge in sorted(edges, key=lambda edge: (bool(edge.pool.call), inputs[edge])):
            self._shares[edge.sell][edge] = int(inputs[edge] / totals[edge.sell] * SHARE_ONE) + 1

    def route(self) -> SwapRoute | None:
        """The route for the requested amount, if the pools take it within the limits."""
        request = self._request
        sold = self._least_input() if request.is_exact_output else request.amount
        hops = tuple(
            Hop(edge.pool, edge.side, given, got, edge.pool.gas(edge.side, given))
            for edge, given, got in self._trades(sold)
        )
        route = SwapRoute(request.sell, request.buy, hops)
        return route if 0 < len(hops) <= request.hops_max and route.gas <= request.gas_max else None

    def _trades(self, amount: int) -> list[tuple[PoolEdge, int, int]]:
        """The input and output of each edge; none if a token would be left over on the chain."""
        held, trades = defaultdict(int, {self._request.sell: amount}), []
        for token, shares in self._shares.items():
            rest = sum(shares.values())
            for edge, share in shares.items():
                sold = edge.pool.takes(edge.side, held[token] * share // rest)
                rest -= share
                if 0 < sold <= UNITS_MAX and (bought := edge.pool.quote(edge.side, sold)):
                    held[token] -= sold
                    held[edge.buy] += bought
                    trades.append((edge, sold, bought))
            if held[token] and any(edge.pool.call for edge in shares):
                return []
        return trades

    def _least_input(self) -> int:
        """An input that buys the amount while one unit less does not; 0 if none is found."""
        low, high, step = 0, self._guess, 1 + (self._guess >> 20)
        for _ in range(WIDENINGS_MAX):
            if self._is_enough(high):
                break
            low, high, step = high, high + step, 2 * step
        else:
            return 0
        while high - low > 1:
            middle, step = max((low + high) // 2, high - step), 4 * step
            low, high = (low, middle) if self._is_enough(middle) else (middle, high)
        return high

    def _is_enough(self, sold: int) -> bool:
        bought = sum(got for edge, _, got in self._trades(sold) if edge.buy == self._request.buy)
        return bought >= self._request.amount
