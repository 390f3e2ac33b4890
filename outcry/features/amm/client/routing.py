"""Finds the best route for a conversion, from public data alone.

Best prices bound what a route can bring, and estimates bound it more closely. Routes get an exact
quote in that order, until none of the others can be better.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from heapq import heapify, heappop, heappush
from itertools import islice, pairwise
from math import inf, prod
from operator import attrgetter
from typing import Final, NamedTuple

from outcry.client.faults import LimitNeeded
from outcry.client.prices.benchmarks import whole
from outcry.client.prices.price_check import Benchmark, PriceCheck, compare_swap
from outcry.exchange.types.genesis import Market, Token
from outcry.features.amm.client.estimates import Estimate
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
    """A conversion at present prices, in units. Its `bounds` allow for slippage.

    `price_check` is None if it ends in the token with which it begins. If it `needs_limit`, only a
    node vouches for the bounds. `priced_at` is the height of the signed state that limits them.
    """

    legs: Sequence[Leg]
    bounds: Convert
    price_check: PriceCheck | None = None
    needs_limit: LimitNeeded | None = None
    priced_at: int | None = None

    @property
    def action(self) -> Convert:
        """The action to send. Errors: `LimitNeeded`."""
        if self.needs_limit is not None:
            raise self.needs_limit
        return self.bounds

    def checked(
        self, base: Token, quote: Token, given: Token, reference: Benchmark | None
    ) -> "Quote":
        """The same with its `price_check`. It gives `given`, which is `base` or `quote`."""
        units = (-self.given, self.got) if given == base else (self.got, -self.given)
        changes = whole(units[0], base), whole(units[1], quote)
        check = compare_swap(base.symbol, quote.symbol, changes, self.impact_ppm, reference)
        return replace(self, price_check=check)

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
        def offers(number: int, given: int, length: int) -> Estimate:
            ppm = min(taker_ppm(markets[number]), CONVERSION_PPM_MAX // length)
            return Estimate(Offers(markets[number], depths[number], given, ppm))

        self._token = token
        self.routes: list[list[Estimate]] = []
        for route in routes:
            hops, given = [], token
            for number in route:
                if number not in depths or not (hop := offers(number, given, len(route))).rate:
                    break
                hops.append(hop)
                given = other_token(markets[number], given)
            else:
                self.routes.append(hops)

    def exact_input(self, units: int, slippage_ppm: int) -> Quote | None:
        """The conversion that gets most for at most `units`; None if no route fills it."""
        route, legs = _search(self.routes, units, _FORWARDS)
        if not legs:
            return None
        least = ceil_div(legs[-1].got * (PPM - slippage_ppm), PPM)
        return Quote(legs, Convert(self._token, route, units, least, is_exact_output=False))

    def exact_output(self, units: int, slippage_ppm: int) -> Quote | None:
        """The conversion that gives least for at least `units`; None if no route fills it."""
        route, legs = _search([hops[::-1] for hops in self.routes], units, _BACKWARDS)
        if not legs:
            return None
        most = with_slippage(legs[-1].given, slippage_ppm)
        action = Convert(self._token, route[::-1], most, units, is_exact_output=True)
        return Quote(legs[::-1], action)


class _Direction(NamedTuple):
    """How an amount passes a market, roughly and exactly, and its rank at a rate: low is good."""

    estimate: Callable[[Estimate, float], float]
    fill: Callable[[Offers, int], Leg | None]
    result: Callable[[Leg], int]
    rank: Callable[[float, float], float]


_FORWARDS: Final = _Direction(
    Estimate.output, Offers.giving, attrgetter("got"), lambda got, rate: -got * rate
)
_BACKWARDS: Final = _Direction(
    Estimate.input, Offers.getting, attrgetter("given"), lambda given, rate: given / rate
)


def _search(
    routes: list[list[Estimate]], units: int, way: _Direction
) -> tuple[list[int], list[Leg]]:
    """The markets and legs of the route with the lowest rank; empty if none can be filled."""
    best: tuple[list[int], list[Leg]] = [], []
    lowest, fill = inf, cache(way.fill)
    for bound, hops in _by_estimate(routes, units, way):
        if bound >= lowest:
            break
        legs, amount = [], units
        for hop in hops:
            if (leg := fill(hop.offers, amount)) is None:
                break
            legs.append(leg)
            amount = way.result(leg)
        if len(legs) == len(hops) and (rank := way.rank(amount, 1)) < lowest:
            lowest, best = rank, ([hop.offers.depth.id for hop in hops], legs)
    return best


def _by_estimate(
    routes: list[list[Estimate]], units: float, way: _Direction
) -> Iterator[tuple[float, list[Estimate]]]:
    """The routes by ascending estimated rank. Each is estimated only as far as that takes."""

    def entry(place: int, done: int, amount: float) -> tuple[float, int, int, float]:
        rate = prod([hop.rate for hop in routes[place][done:]])
        return way.rank(amount, rate), place, done, amount

    queue, estimate = [entry(place, 0, units) for place in range(len(routes))], cache(way.estimate)
    heapify(queue)
    while queue:
        rank, place, done, amount = heappop(queue)
        if done == len(routes[place]):
            yield rank, routes[place]
        else:
            heappush(queue, entry(place, done + 1, estimate(routes[place][done], amount)))
