"""The router of swaps beside cvxpy and degenbot: `python -m benchmarks.routing`.

All measurements take turns, and count processor time.

The figures are medians of 100 sales of $1,000 to $1,000,000, on generated markets of 200 pools and
20 tokens, without reading the chain. cvxpy gets the router's price ranges, and solves the problem
without gas and without a limit of hops; its time includes compiling that.
"""

import gc
import sys
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from random import Random
from statistics import median
from time import process_time
from typing import Any

from benchmarks.rows import Row, show, write
from benchmarks.support.routing_peers import PEERS_PATH, ConvexRouter, degenbot_quote
from benchmarks.support.swap_market import SwapMarket
from outcry.routing.router.route import HOPS_ITEMS_MAX
from outcry.routing.router.search import SplitRouter
from outcry.routing.venues.uniswap_v3 import TickPool

POOLS, MARKETS, SALES = 200, 5, 20  # the sales are for each market
QUOTES = 100  # for each pool of Uniswap v3
GAS_MAX, GAS_UNLIMITED = 4_000_000, 10**9
ROUTE_AIM_MS, SHORTFALL_AIM_BP = 20, 1


class RoutingSamples(defaultdict[str, list[float]]):
    """Measurements by name."""

    def time(self, name: str, work: Callable[..., Any], *arguments: Any, unit: float = 1e3) -> Any:
        """The result of a call, whose time is noted; by default in milliseconds."""
        began = process_time()
        result = work(*arguments)
        self[name].append((process_time() - began) * unit)
        return result

    def row(
        self, title: str, name: str, unit: str, peer: str = "", pick: Callable[..., float] = median
    ) -> Row:
        """A row that compares two measurements."""
        ours, theirs = pick(self[name]), median(self[peer]) if peer else None
        return Row(title, ours, peer, theirs, theirs and ours / theirs, unit, self[name])


def measure_routes(samples: RoutingSamples, seed: int, sales: int, has_peers: bool) -> None:
    """Routes with gas and limits, for their time; without gas, to compare with the optimum."""
    market = SwapMarket(seed, POOLS)
    router, unlimited = SplitRouter(market.pools), SplitRouter(market.pools, hops_max=POOLS)
    samples.time("block", router.sell, *market.tokens[:2], 0, 0, GAS_MAX)
    peer = ConvexRouter(market) if has_peers else None
    gc.freeze()
    for _ in range(sales):
        sell, buy, amount = sale = market.sale()
        route = samples.time("sell", router.sell, *sale, market.gas_price(buy), GAS_MAX)
        samples.time("buy", router.buy, sell, buy, route.bought, market.gas_price(buy), GAS_MAX)
        if peer is not None:
            optimum = samples.time("cvxpy", peer.sell, sell, buy, amount)
            for name, one in ("all", unlimited), ("limited", router):
                route = samples.time(name, one.sell, *sale, 0, GAS_UNLIMITED)
                samples[f"{name} bp"].append(10_000 * (1 - route.bought / optimum))
    gc.unfreeze()


def measure_quotes(samples: RoutingSamples) -> None:
    """Quotes of $100 to $100,000, which must be equal. Each pool's first one is among them."""
    rng, market = Random(0), SwapMarket(0, POOLS)
    for pool, fresh in zip(market.pools, SwapMarket(0, POOLS).pools, strict=True):
        if isinstance(pool, TickPool):
            side = rng.randrange(2)
            dollar = market.per_dollar[pool.tokens[side]]
            drawn = (int(10 ** rng.uniform(2, 5) * dollar) for _ in range(QUOTES))
            amounts = [amount for amount in drawn if pool.quote(side, amount)]
            sides, unit = [side] * len(amounts), 1e6 / len(amounts)
            ours, theirs = (
                samples.time(name, list, map(quote, sides, amounts), unit=unit)
                for name, quote in (("quote", fresh.quote), ("degenbot", degenbot_quote(pool)))
            )
            if ours != theirs:
                raise AssertionError(f"degenbot has other quotes for pool {pool.address.hex()}")


def measure(markets: int = MARKETS, sales: int = SALES, *, has_peers: bool) -> list[Row]:
    """The time of routes, and with the peers also their quality and the time of quotes."""
    samples = RoutingSamples(list, aim=[ROUTE_AIM_MS], limit=[SHORTFALL_AIM_BP])
    for seed in range(markets):
        measure_routes(samples, seed, sales, has_peers)
    row = samples.row
    rows = [
        row(f"route among {POOLS} pools", "sell", "ms", "aim"),
        row("route, the slowest", "sell", "ms", pick=max),
        row("route for an exact output", "buy", "ms", "aim"),
        row("preparing the pools of a block", "block", "ms"),
    ]
    if has_peers:
        measure_quotes(samples)
        limited = f"below cvxpy with {HOPS_ITEMS_MAX} hops"
        rows += [
            row("route, beside cvxpy", "sell", "ms", "cvxpy"),
            row("route without gas and limits", "all", "ms", "cvxpy"),
            row("below cvxpy without limits, at worst", "all bp", "bp", "limit", max),
            row(limited, "limited bp", "bp"),
            row(f"{limited}, at worst", "limited bp", "bp", pick=max),
            row("quote of Uniswap v3", "quote", "µs", "degenbot"),
        ]
    return rows


def main() -> None:
    """Measure, print, write: to the file named on the command line, or where all rows go."""
    rows = measure(has_peers=PEERS_PATH.is_dir())
    notes = [] if PEERS_PATH.is_dir() else ["for cvxpy and degenbot: scripts/setup-routing-peers"]
    show(rows, title="Routing", notes=notes)
    write(rows, *map(Path, sys.argv[1:2]))


if __name__ == "__main__":
    main()
