"""cvxpy and degenbot on our generated pools. `scripts/setup-routing-peers` installs them."""

import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import Any

import numpy as np

from benchmarks.support.swap_market import SwapMarket
from outcry.primitives.liquidity.arithmetic import tick_at
from outcry.routing.venues.uniswap_v3 import SPACINGS, TickPool

PEERS_PATH = Path(__file__).parents[2] / ".extras" / "routing-peers"


def _peer(module: str) -> Any:
    if str(PEERS_PATH) not in sys.path:
        sys.path.append(str(PEERS_PATH))
    return import_module(module)


class ConvexRouter:
    """The best split over all pools, without gas: one cone for each range, in dollars."""

    def __init__(self, market: SwapMarket) -> None:
        self._cvxpy, self._market, rows = _peer("cvxpy"), market, []
        for pool in market.pools:
            for side in (0, 1):
                ends = pool.tokens[side], pool.tokens[1 - side]
                x, y = (market.per_dollar[token] for token in ends)
                for upper, lower, size in pool.ranges(side):
                    curve = upper**2 * x / y, size / upper / x, size * (upper - lower) / y
                    rows.append((*map(market.tokens.index, ends), *curve))
        sells, buys, self._rate, self._reserve, self._depth = np.array(rows).T
        matrix, tokens = _peer("scipy.sparse").csr_array, np.arange(len(market.tokens))[:, None]
        self._sells, self._buys = matrix(1.0 * (sells == tokens)), matrix(1.0 * (buys == tokens))

    def sell(self, sell: bytes, buy: bytes, amount: int) -> float:
        """The most units that an amount brings."""
        cvxpy, market, times = self._cvxpy, self._market, self._cvxpy.multiply
        dollars = amount / market.per_dollar[sell]
        sold, impact = cvxpy.Variable(len(self._rate), nonneg=True), cvxpy.Variable(len(self._rate))
        bought, share = times(self._rate, sold - impact), dollars / self._reserve
        growth, net = 1 + times(share, sold), self._buys @ bought - self._sells @ sold
        rules = [
            # The constant product: impact * growth >= share * sold^2.
            cvxpy.SOC(
                growth + impact, cvxpy.vstack([times(2 * share**0.5, sold), growth - impact])
            ),
            bought <= np.minimum(self._depth / dollars, 2),
            net >= -np.eye(len(market.tokens))[market.tokens.index(sell)],
        ]
        problem = cvxpy.Problem(cvxpy.Maximize(net[market.tokens.index(buy)]), rules)
        return float(problem.solve(solver="CLARABEL")) * dollars * market.per_dollar[buy]


def degenbot_quote(pool: TickPool) -> Callable[[int, int], int]:
    """degenbot's quote of the same state. Its constructor would read that from a chain."""
    module, state = _peer("degenbot.uniswap.v3_liquidity_pool"), pool.state
    peer = object.__new__(module.UniswapV3Pool)
    peer.token0, peer.token1, peer.sparse_liquidity_map = 0, 1, False
    peer.fee, peer.tick_spacing = pool.fee_ppm, SPACINGS[pool.fee_ppm]
    peer._state = peer.PoolState(
        pool=pool.address,
        liquidity=state.liquidity,
        sqrt_price_x96=state.root,
        tick=tick_at(state.root),
        tick_bitmap={},
        tick_data={
            tick: module.UniswapV3LiquidityAtTick(liquidity_net=net, liquidity_gross=abs(net))
            for tick, net in state.nets.items()
        },
    )
    quote: Callable[[int, int], int] = peer.calculate_tokens_out_from_tokens_in
    return quote
