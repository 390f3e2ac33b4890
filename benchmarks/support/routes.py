"""Markets with books and pools as a node shows them, among which the SDK finds a route."""

from itertools import combinations
from random import Random
from time import process_time

from outcry.exchange.types.genesis import Market
from outcry.features.amm.client.routing import Router, find_routes
from outcry.features.amm.types.responses import CurveView, MarketDepthView
from outcry.primitives.liquidity.arithmetic import root_at
from outcry.primitives.liquidity.lots import FINE

MARKETS, TOKENS = 200, 21  # nearly every pair has a market, which gives the most routes
LEVELS, POSITIONS = 20, 50
LOT = 10**6
SEED = 1


class Markets:
    """All tokens are worth about the same, so best prices exclude few routes."""

    def __init__(self) -> None:
        rng = Random(SEED)
        pairs = enumerate(list(combinations(range(TOKENS), 2))[-MARKETS:])
        self._markets = {at: Market(f"M-{at}", *pair, LOT, 1, 1_000, 2_000) for at, pair in pairs}
        self._depths = {number: _depth(number, rng) for number in self._markets}

    def route(self, lots: int) -> float:
        """The milliseconds to find all routes between two tokens, and to quote the best one."""
        started = process_time()
        routes = find_routes(self._markets, 1, 0)
        router = Router(self._markets, self._depths, lambda market: market.taker_ppm, 1, routes)
        assert router.exact_input(lots * LOT, 5_000) is not None
        return 1e3 * (process_time() - started)


def _depth(number: int, rng: Random) -> MarketDepthView:
    tick, each = rng.randint(-20, 20), rng.randint(2_000, 50_000) * LOT * FINE
    places = (place for place in range(-POSITIONS, POSITIONS + 1) if place)
    bounds = [(60 * place, str(each if place < 0 else -each)) for place in places]
    curve = CurveView(3_000, str(root_at(tick)), tick, str(POSITIONS * each), bounds)
    bids, asks = (
        [(round(LOT * 1.0001 ** (tick + away * (1 + level))), 100) for level in range(LEVELS)]
        for away in (-10, 10)
    )
    return MarketDepthView(number, bids[0][0], asks[0][0], bids, asks, None, curve)
