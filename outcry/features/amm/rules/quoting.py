"""Keeps a pool's quotes out of the book while they would cross it, or its providers cannot leave.

A pool sees only a bounded number of steps along its curve. So a removal, a trade or an auction can
uncover a lot that crosses resting orders, and so can the end of a pause. No check of additions can
prevent that. Instead the pool withholds that side, and takes those orders as the next block begins.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.matching.book import BookSide, Order
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.amm.rules.auctions import fill_resting
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types.actions import RemoveLiquidity
from outcry.primitives.liquidity.curve import STEPS_MAX
from outcry.primitives.liquidity.lots import NO_KEY


class QuoteGuard:
    """Decides which sides of pools are quoted.

    After each block its decisions follow from the books and curves alone, so it stores nothing.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self.fund_exit = ""  # the name of the action that leaves a fund; set by its feature
        self._engine, self._pauses = context.engine, context.the(Pauses)
        self._crossing: dict[int, Pool] = {}  # by market

    def allows(self, pool: Pool, side: BookSide) -> bool:
        """Whether a pool may quote on this side of its book now."""
        if self._is_locked(pool):
            return False
        if pool.crossed_order(side) is None:
            return True
        self._crossing[pool.book.market] = pool
        return False

    def _is_locked(self, pool: Pool) -> bool:
        """Whether a pause keeps its providers from leaving, or the holders of a fund in it."""
        if self._pauses.of(self.fund_exit) and any(one.is_fund for one in pool.positions.values()):
            return True
        return self._pauses.of(RemoveLiquidity.__name__) is not None

    def review(self) -> None:
        """Let pools quote again whose crossed orders have left."""
        pools, self._crossing = self._crossing, {}
        for pool in pools.values():
            pool.republish()

    @property
    def has_trades(self) -> bool:
        """Whether `uncross` would trade."""
        return any(map(_next_match, self._crossing.values()))

    def uncross(self) -> None:
        """Let each pool take the orders that it crosses, at their prices or the band's edge.

        Effects: `Filled` and `Closed`, for about `STEPS_MAX` steps in each pool.
        """
        engine = self._engine
        self.review()
        for _, pool in sorted(self._crossing.items()):
            last_step = engine.meter.used + STEPS_MAX
            while engine.meter.used < last_step and (match := _next_match(pool)):
                side, order, key = match
                sweep, price = pool.curve_sweep(side), abs(key)
                sweep.take(key, order.remaining)
                engine.stir()
                fill_resting(engine, order, side, price, sweep.lots)
                pool.commit(sweep, price)

    def audit(self, pool: Pool) -> None:
        """Check that a pool's quotes cross no resting order. Errors: `StateCorrupt`."""
        for side in pool.book.bids, pool.book.asks:
            if side.pool_key != NO_KEY and pool.crossed_order(side) is not None:
                raise StateCorrupt(f"the pool of {pool.book.symbol} crosses its book")


def _next_match(pool: Pool) -> tuple[BookSide, Order, int] | None:
    """A side of the pool, the order that it crosses, and its key for a trade within the band."""
    for side in pool.book.bids, pool.book.asks:
        if (order := pool.crossed_order(side)) is not None:
            key = max(-order.level.key, side.low_key)
            if key <= min(side.high_key, pool.curve_sweep(side).key):
                return side, order, key
    return None
