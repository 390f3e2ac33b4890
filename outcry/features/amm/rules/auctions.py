"""The auction that ends a halt, with the pool in it: else the first taker would get its old price.

The result is that of `exchange.matching.auctions.clear` with each of the pool's lots as an order,
found by bisection. Providers get the difference between the auction's price and the curve.
"""

from bisect import bisect_left, bisect_right
from itertools import accumulate, takewhile

from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.matching.engine import Engine
from outcry.exchange.matching.pools import LiquidityPool
from outcry.primitives.codec import AMOUNT_MAX


class _Offers:
    """The lots that one side offers at a key or better, for keys from `last_key` on."""

    def __init__(self, pool: LiquidityPool, side: BookSide, last_key: int) -> None:
        levels = list(takewhile(lambda level: level.key >= last_key, side.from_best()))
        self._pool, self._side = pool, side
        self._ranks = [-level.key for level in levels]
        self._sums = [0, *accumulate(level.quantity + level.hidden for level in levels)]
        self._pooled: dict[int, int] = {}

    def resting(self, key: int) -> int:
        return self._sums[bisect_right(self._ranks, -key)]

    def pooled(self, key: int) -> int:
        if key not in self._pooled:
            sweep = self._pool.sweep(self._side)
            sweep.take(key, AMOUNT_MAX)
            self._pooled[key] = sweep.lots
        return self._pooled[key]

    def all(self, key: int) -> int:
        return self.resting(key) + self.pooled(key)


def clearing(pool: LiquidityPool, book: Book) -> Clearing | None:
    """What an auction would come to now, None if nothing would trade."""
    bid, ask = book.bids.best_key, book.asks.best_key
    if bid is None or ask is None or bid < -ask:
        return None
    wanted, offered = _Offers(pool, book.bids, -ask).all, _Offers(pool, book.asks, -bid).all
    prices = range(bid + 1)
    low = bisect_left(prices, True, -ask, bid, key=lambda at: offered(-at) >= wanted(at + 1))
    high = bisect_left(prices, True, low + 1, key=lambda at: wanted(at) < offered(1 - at)) - 1
    price = min((low + high) // 2, high, key=lambda at: abs(wanted(at) - offered(-at)))
    return Clearing(price, min(wanted(price), offered(-price)), wanted(price) - offered(-price))


def hold(engine: Engine, pool: LiquidityPool, book: Book) -> None:
    """Trade the lots of an auction.

    Effects: `Filled`; `Closed` for the orders that are filled, and for those that still cross the
        other side's `firm_key` because the pool has used up its steps, or is short by rounding.
    """
    found = pool.clearing()
    if found is None:
        return
    price, lots = found.price, found.lots
    side, other, key = book.asks, book.bids, -price
    if book.bids.pool_key >= price:
        side, other, key = book.bids, book.asks, price
    offers, sweep = _Offers(pool, side, key), pool.sweep(side)
    share = min(lots, max(offers.pooled(key + 1), lots - offers.resting(key)))
    sweep.take(key, share)
    engine.trade_all(book, found._replace(lots=lots - share))
    left = sweep.lots
    while left:
        order = other.levels[other.keys[-1]].head
        size = min(left, order.remaining)
        fill_resting(engine, order, side, price, size)
        left -= size
    pool.commit(sweep, price)
    _cancel_crossing(engine, other, firm_key(side))
    _cancel_crossing(engine, side, firm_key(other))


def firm_key(side: BookSide) -> int | None:
    """The key of a side's best order. A pool's quote gives way to an order that crosses it."""
    return None if side.best is None else side.best.key


def fill_resting(engine: Engine, order: Order, against: BookSide, price: int, lots: int) -> None:
    """Settle a trade of the best resting order with the pool, at the maker's fee."""
    account, level = order.account, order.level
    ppm = against.book.maker_ppm[account.owner.tier]
    engine.money.release(account, level.side.token, lots * level.reserved_per_lot)
    order.carry = engine.fill_from_pool(
        account, order.number, against, price, lots, ppm, order.carry
    )
    engine.reduce(order, lots)


def _cancel_crossing(engine: Engine, side: BookSide, key: int | None) -> None:
    if key is not None:
        for order in list(takewhile(lambda order: order.level.key >= -key, side.orders())):
            engine.remove(order, "steps")
            engine.touched.add(order.account)
