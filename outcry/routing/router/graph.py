"""Pools as the edges of a graph of tokens: prices, paths and cycles."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from heapq import heappop, heappush
from math import inf
from typing import Self

import numpy as np
from numpy.typing import NDArray

from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.venues.base import PriceRange, VenuePool

FLOAT_MIN, FLOAT_MAX = 1e-80, 1e80  # other ranges and prices are ignored, so products are finite
USABLE_SHARE = 0.9998  # of a pool's liquidity: floats are not exact enough to count on the rest
DUST_SHARE = 1e-4  # of what a pool can pay: its first offers up to this do not set its price


@dataclass(eq=False)
class PoolEdge:
    """One direction of a pool, in floats. It can pay `depth` in all, and takes `gas` at least."""

    pool: VenuePool
    side: int
    sell: bytes
    buy: bytes
    ranges: list[PriceRange]
    depth: float
    gas: int

    @classmethod
    def of(cls, pool: VenuePool, side: int, ranges: Sequence[PriceRange]) -> Self:
        """The edge with those of the ranges that make sense."""
        ranges = [
            (upper, lower or FLOAT_MIN, size * USABLE_SHARE)
            for upper, lower, size in ranges
            if FLOAT_MIN <= (lower or FLOAT_MIN) < upper < FLOAT_MAX > size > FLOAT_MIN
        ]
        depth = sum([size * (upper - lower) for upper, lower, size in ranges])
        sell, buy = pool.tokens[side], pool.tokens[1 - side]
        return cls(pool, side, sell, buy, ranges, depth, pool.gas(side, 0) if ranges else 0)

    @cached_property
    def table(self) -> NDArray[np.float64]:
        """The ranges as an array."""
        return np.array(self.ranges, dtype=float)

    @cached_property
    def price(self) -> float:
        """The output for one unit, before the fee."""
        paid = 0.0
        for upper, lower, size in self.ranges:
            paid += size * (upper - lower)
            if paid > DUST_SHARE * self.depth:
                return upper * upper * PPM / max(1, PPM - self.pool.fee_ppm)
        return 0.0

    def output(self, sold: float) -> float:
        """About what it pays for an amount; 0 unless it takes all."""
        bought = 0.0
        for upper, lower, size in self.ranges:
            if sold <= (takes := size / lower - size / upper):
                return (bought + sold * upper * upper / (1 + sold * upper / size)) // 1
            sold, bought = sold - takes, bought + size * (upper - lower)
        return 0.0

    def input(self, bought: float) -> float:
        """About what it needs to pay an amount; 0 if it cannot."""
        sold = 0.0
        for upper, lower, size in self.ranges:
            if (end := upper - bought / size) >= lower:
                return (sold + bought / (upper * end)) // 1 + 1
            sold, bought = sold + size / lower - size / upper, bought - size * (upper - lower)
        return 0.0


def deepest_prices(edges: Iterable[PoolEdge], unit: bytes) -> dict[bytes, float]:
    """The prices of all tokens that can be sold for `unit`, the most liquid first.

    Each comes from the path whose poorest pool can pay most, valued in `unit`. A pool's own price
    has no part in that value, so only real money makes a pool count.
    """
    paying = defaultdict(list)
    for edge in edges:
        paying[edge.buy].append(edge)
    prices, queue = dict[bytes, float](), [(-inf, -inf, unit, 1.0)]
    while queue:
        narrowest, _, token, price = heappop(queue)
        if token not in prices and FLOAT_MIN < price < FLOAT_MAX:
            prices[token] = price
            for edge in paying[token]:
                if edge.sell not in prices:
                    rank = -edge.depth * price
                    heappush(queue, (max(narrowest, rank), rank, edge.sell, edge.price * price))
    return prices


def connecting(edges: Sequence[PoolEdge], sell: bytes, buy: bytes) -> list[PoolEdge]:
    """The edges that lie on a way from one token to another."""
    after, before = defaultdict(list), defaultdict(list)
    for edge in edges:
        after[edge.sell].append(edge.buy)
        before[edge.buy].append(edge.sell)
    reached, reaching = _reached(after, sell), _reached(before, buy)
    return [edge for edge in edges if edge.sell in reached and edge.buy in reaching]


def conflicts(edges: Iterable[PoolEdge]) -> Iterator[PoolEdge]:
    """The edges that repeat the address of an earlier one, or close a cycle, which needs a loan."""
    addresses, after = set[bytes](), defaultdict[bytes, list[bytes]](list)
    for edge in edges:
        if edge.pool.address in addresses or edge.sell in _reached(after, edge.buy):
            yield edge
        else:
            addresses.add(edge.pool.address)
            after[edge.sell].append(edge.buy)


def _reached(links: defaultdict[bytes, list[bytes]], first: bytes) -> set[bytes]:
    found, waiting = {first}, [first]
    while waiting:
        for token in links[waiting.pop()]:
            if token not in found:
                found.add(token)
                waiting.append(token)
    return found
