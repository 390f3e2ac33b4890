"""The time in which a client finds a conversion's route among 200 markets.

It includes decoding the node's one response. Each market has a pool and resting orders.
"""

import time
from itertools import combinations
from operator import attrgetter
from random import Random
from statistics import median

import msgspec

from benchmarks.rows import Row, show
from outcry.exchange.types.genesis import Market
from outcry.features.amm.client.offers import is_possible
from outcry.features.amm.client.routing import Router, find_routes
from outcry.features.amm.types.responses import CurveView, MarketDepths, MarketDepthView
from outcry.primitives.liquidity.curve import Curve
from outcry.primitives.liquidity.lots import FINE, Quoter

MARKETS = 200
TOKENS = 21  # nearly all pairs have a market, which gives the most routes
POSITIONS = LEVELS = 20
LOT_UNITS = 10_000
SAMPLES = 50
AIM_MS = 20


def network(random: Random) -> tuple[dict[int, Market], list[MarketDepthView]]:
    """Markets between tokens of equal value, whose pools differ a hundredfold in depth."""
    pairs = random.sample(list(combinations(range(TOKENS), 2)), MARKETS)
    markets = [Market(f"T{a}-T{b}", a, b, LOT_UNITS, 1, 1_000, 2_000) for a, b in pairs]
    return dict(enumerate(markets)), [_depth(number, random) for number in range(MARKETS)]


def _depth(number: int, random: Random) -> MarketDepthView:
    curve, liquidity = Curve(3_000), int(10 ** random.uniform(9, 11)) * FINE
    for _ in range(POSITIONS):
        curve.change(-60 * random.randint(1, 99), 60 * random.randint(1, 99), liquidity)
    bid, ask = (Quoter(curve, LOT_UNITS, 1, is_ask).first.ticks for is_ask in (False, True))
    bids, asks = (
        [(best + step * level, random.randint(1, 5_000)) for level in range(LEVELS)]
        for best, step in ((bid, -10), (ask, 10))
    )
    point, bounds = curve.point, [(tick, str(curve.bounds[tick].net)) for tick in curve.ticks]
    view = CurveView(curve.fee_ppm, str(point.root), point.tick, str(point.liquidity), bounds)
    return MarketDepthView(number, bid, ask, bids, asks, None, view)


def measure() -> list[Row]:
    """One row for a small amount, and one for an amount that moves prices."""
    random, rows = Random(1), []
    markets, depths = network(random)
    response = msgspec.json.encode(MarketDepths(1, depths))
    for tokens in (100, 5_000):
        samples = []
        for _ in range(SAMPLES):
            give, get = random.sample(range(TOKENS), 2)
            began_s = time.thread_time()
            routes = find_routes(markets, give, get)
            found = {it.id: it for it in msgspec.json.decode(response, type=MarketDepths).markets}
            assert all(map(is_possible, found.values()))
            router = Router(markets, found, attrgetter("taker_ppm"), give, routes)
            assert router.exact_input(tokens * 10**6, 0)
            samples.append(1_000 * (time.thread_time() - began_s))
        name, ours = f"route among {MARKETS} markets, {tokens:,} tokens", median(samples)
        rows.append(Row(name, ours, "aim", AIM_MS, ours / AIM_MS, "ms", samples))
    return rows


if __name__ == "__main__":
    show(measure(), title="Routes of conversions")
