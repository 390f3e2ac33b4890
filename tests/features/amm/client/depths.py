"""The depths of 200 markets, each with a pool and resting orders."""

from itertools import combinations
from random import Random

from outcry.exchange.types.genesis import Market
from outcry.features.amm.types.responses import CurveView, MarketDepthView
from outcry.primitives.liquidity.curve import Curve
from outcry.primitives.liquidity.lots import FINE, Quoter

MARKETS = 200
TOKENS = 21  # nearly all pairs have a market, which gives the most routes
POSITIONS = LEVELS = 20
LOT_UNITS = 10_000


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
