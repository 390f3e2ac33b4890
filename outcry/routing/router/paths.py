"""The best routes without a split: the ones to beat, and the best for small amounts."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from outcry.routing.router.graph import PoolEdge
from outcry.routing.router.plans import RouteRequest

PATH_HOPS_MAX = 3
PATHS_ITEMS_MAX = 3  # through other tokens, that get exact quotes


class _PartialPath(NamedTuple):
    """Edges from the token with the exact amount to one of which they bring or need `amount`."""

    net: float
    amount: float
    gas: int
    inputs: dict[PoolEdge, float]
    visited: frozenset[bytes]  # tokens, and the addresses of pools


def single_paths(
    request: RouteRequest, edges: Sequence[PoolEdge], prices: Mapping[bytes, float]
) -> list[dict[PoolEdge, float]]:
    """Each direct edge and the best longer paths, with the edges' inputs. `prices` are in the
    bought token.
    """
    (first, last), sign, is_backwards = request.ends, request.sign, request.is_exact_output
    paths = {first: _PartialPath(0, float(request.amount), 0, {}, frozenset())}
    complete = list[_PartialPath]()
    steps = [(e.buy, e.sell, e) if is_backwards else (e.sell, e.buy, e) for e in edges]
    for length in range(1, PATH_HOPS_MAX + 1):
        if length == PATH_HOPS_MAX:
            steps = [step for step in steps if step[1] == last]
        longer = dict[bytes, _PartialPath]()
        for start, end, edge in steps:
            path = paths.get(start)
            if path is None or end in path.visited or edge.pool.address in path.visited:
                continue
            amount = edge.input(path.amount) if is_backwards else edge.output(path.amount)
            gas = path.gas + edge.gas
            net = sign * amount * prices[end] - gas * request.gas_price
            if amount > 0 and (end not in longer or net > longer[end].net):
                inputs = path.inputs | {edge: amount if is_backwards else path.amount}
                visited = path.visited | {end, edge.pool.address}
                if end != last:
                    longer[end] = _PartialPath(net, amount, gas, inputs, visited)
                elif path.inputs:
                    complete.append(_PartialPath(net, amount, gas, inputs, visited))
        paths = longer
    complete.sort(key=lambda path: -path.net)
    direct = [  # also where the ranges end a little before the pool does
        {edge: edge.input(request.amount) or request.amount / edge.ranges[0][0] ** 2}
        for edge in edges
        if (edge.sell, edge.buy) == (request.sell, request.buy)
    ]
    return direct + [path.inputs for path in complete[:PATHS_ITEMS_MAX]]
