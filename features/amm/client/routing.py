"""Finds the best route for a conversion, from public data alone.

Best prices bound what a route can bring. So the search always extends the most promising route by
one market, and the first complete one that comes up is the best.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from heapq import heapify, heappop, heappush
from itertools import islice, pairwise
from math import prod
from typing import Final

from outcry.exchange.types.genesis import Market
from outcry.features.amm.client.offers import Leg, Offers
from outcry.features.amm.types.actions import ROUTE_MARKETS_MAX, Convert
from outcry.features.amm.types.responses import MarketDepthView
from outcry.features.amm.types.terms import CONVERSION_PPM_MAX
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import PPM, ceil_div

ROUTES_MAX: Final = 10_000  # between two tokens; of more, the shortest and oldest are compared

Route = tuple[int, ...]
"""The ids of markets, in the order in which they trade."""


@dataclass(frozen=True)
class Quote:
    """A conversion at present prices, in units. Its `action` has the bound for slippage."""

    legs: Sequence[Leg]
    action: Convert

    @property
    def given(self) -> int:
        """What the first order gives."""
        return self.legs[0].given

    @property
    def got(self) -> int:
        """What the last order gets, after all fees."""
        return self.legs[-1].got

    @property
    def impact_ppm(self) -> int:
        """The price impact: how much less the orders get than at their markets' best prices."""
        got = prod(leg.got + leg.fee for leg in self.legs)
        return PPM - ceil_div(got * PPM, max(got, prod(leg.at_best for leg in self.legs)))

    @property
    def left_over(self) -> list[tuple[int, int]]:
        """(token, units) of what whole lots leave between two markets; the sender keeps it."""
        pairs = pairwise(self.legs)
        return [(one.got_token, one.got - two.given) for one, two in pairs if one.got > two.given]


def with_slippage(units: int, slippage_ppm: int) -> int:
    """The most that a conversion may give, if it is quoted at `units`."""
    return min(AMOUNT_MAX, units + units * slippage_ppm // PPM)


def other_token(market: Market, token: int) -> int:
    """The token that a market trades for this one."""
    return market.base if token == market.quote else market.quote


def find_routes(markets: Mapping[int, Market], give: int, get: int) -> list[Route]:
    """The routes between two tokens, the shortest first. Both directions have the same markets."""
    if give > get:
        return [route[::-1] for route in find_routes(markets, get, give)]
    links: dict[int, dict[int, list[int]]] = defaultdict(dict)
    for number, market in markets.items():
        links[market.base].setdefault(market.quote, []).append(number)
        links[market.quote].setdefault(market.base, []).append(number)

    def extend(route: Route, tokens: tuple[int, ...], more: int) -> Iterator[Route]:
        neighbours = links[tokens[-1]]
        if not more:
            yield from ((*route, number) for number in neighbours.get(get, ()))
            return
        for token, numbers in neighbours.items():
            for number in () if token == get or token in tokens else numbers:
                yield from extend((*route, number), (*tokens, token), more - 1)

    found = (route for more in range(ROUTE_MARKETS_MAX) for route in extend((), (give,), more))
    return list(islice(found, ROUTES_MAX))


class Router:
    """Quotes conversions of `token` along some routes. `taker_ppm` gives the sender's rates."""

    def __init__(
        self,
        markets: Mapping[int, Market],
        depths: Mapping[int, MarketDepthView],
        taker_ppm: Callable[[Market], int],
        token: int,
        routes: Iterable[Route],
    ) -> None:
        @cache
        def offers(number: int, given: int, length: int) -> Offers:
            ppm = min(taker_ppm(markets[number]), CONVERSION_PPM_MAX // length)
            return Offers(markets[number], depths[number], given, ppm)

        self._token = token
        self._routes: list[list[Offers]] = []
        for route in routes:
            hops, given = [], token
            for number in route:
                if number not in depths or not (hop := offers(number, given, len(route))).rate:
                    break
                hops.append(hop)
                given = other_token(hop.market, given)
            else:
                self._routes.append(hops)

    def exact_input(self, units: int, slippage_ppm: int) -> Quote | None:
        """The conversion that gets most for at most `units`; None if no route fills it."""
        giving = cache(Offers.giving)

        def advance(hop: Offers, legs: list[Leg]) -> Leg | None:
            return giving(hop, legs[-1].got if legs else units)

        def rank(rest: list[Offers], legs: list[Leg]) -> float:
            return -(legs[-1].got if legs else units) * _rate(rest)

        route, legs = _search(self._routes, advance, rank)
        if not legs:
            return None
        least = ceil_div(legs[-1].got * (PPM - slippage_ppm), PPM)
        return Quote(legs, Convert(self._token, route, units, least, is_exact_output=False))

    def exact_output(self, units: int, slippage_ppm: int) -> Quote | None:
        """The conversion that gives least for at least `units`; None if no route fills it."""
        getting = cache(Offers.getting)

        def advance(hop: Offers, legs: list[Leg]) -> Leg | None:
            return getting(hop, legs[-1].given if legs else units)

        def rank(rest: list[Offers], legs: list[Leg]) -> float:
            return (legs[-1].given if legs else units) / _rate(rest)

        route, legs = _search([hops[::-1] for hops in self._routes], advance, rank)
        if not legs:
            return None
        most = with_slippage(legs[-1].given, slippage_ppm)
        action = Convert(self._token, route[::-1], most, units, is_exact_output=True)
        return Quote(legs[::-1], action)


def _rate(hops: list[Offers]) -> float:
    return prod([hop.rate * (1 - hop.ppm / PPM) for hop in hops])


def _search(
    routes: list[list[Offers]],
    advance: Callable[[Offers, list[Leg]], Leg | None],
    rank: Callable[[list[Offers], list[Leg]], float],
) -> tuple[list[int], list[Leg]]:
    """The markets and legs of the route with the lowest rank; empty if none can be filled."""
    queue: list[tuple[float, int, list[Leg]]]
    queue = [(rank(hops, []), place, []) for place, hops in enumerate(routes)]
    heapify(queue)
    while queue:
        _, place, legs = heappop(queue)
        rest = routes[place][len(legs) :]
        if not rest:
            return [hop.depth.id for hop in routes[place]], legs
        if leg := advance(rest[0], legs):
            legs.append(leg)
            heappush(queue, (rank(rest[1:], legs), place, legs))
    return [], []
