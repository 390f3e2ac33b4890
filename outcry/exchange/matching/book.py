"""One market's resting orders, ordered by price and then by time.

    book = Book(0, market, tiers, meter)
    book.bids.best, book.asks.best        # the best level of each side, or None

Each side keeps a dict of levels by *key* and a sorted list of the keys. The key grows with
priority (the price of a bid, the negated price of an ask), so the best level of either side is
at the list's end, where removing it costs nothing. Where there are very many prices the worse ones
are in further lists, so that a new one among them does not move all the others. A level is a doubly
linked list through its orders, oldest first, and knows its quantity: cancelling costs no search.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterator, Sequence
from operator import itemgetter
from typing import TYPE_CHECKING, Final

from outcry.exchange.matching.auctions import Clearing, clear
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import FeeTier, Market, rates
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.lots import NO_KEY

if TYPE_CHECKING:
    from outcry.exchange.matching.icebergs import Hidden
    from outcry.exchange.matching.margined import MarginedOrders
    from outcry.exchange.matching.pools import LiquidityPool
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.money.wallets import Wallet
    from outcry.exchange.work.meter import WorkMeter

ANY_PRICE_KEY: Final = -(2**62)  # below the key of every level, as its opposite is above: no limit
EMPTY_LEVELS_MAX = 256  # beyond as many as were in use; then all empty ones are let go of
KEYS_ITEMS_MAX = 2_000  # in one sorted list; then its worse half becomes a list of its own


class Order:
    """An open order. `remaining` of its `size` lots rest in `level`.

    What it reserves is in the wallet `pays`. `carry` is the part of a unit, in millionths, that its
    fees carry from fill to fill; see `exchange.matching.engine`. `hidden` is what an iceberg does
    not show.
    """

    __slots__ = (
        "account",
        "carry",
        "client_id",
        "hidden",
        "level",
        "next",
        "number",
        "pays",
        "previous",
        "remaining",
        "size",
    )

    number: int
    account: Account
    pays: Wallet
    level: Level
    size: int
    remaining: int
    carry: int
    client_id: str
    hidden: Hidden | None
    previous: Order | None
    next: Order | None

    @property
    def market(self) -> int:
        """That of its book."""
        return self.level.side.market


_NO_ORDER: Final = Order()


class Level:
    """All orders of one side at one price: `quantity` lots, and `hidden` ones that icebergs do not
    show.

    `quote_per_lot` is the price in quote units for one lot, `reserved_per_lot` what one resting
    lot reserves, in units of the side's token.
    """

    __slots__ = (
        "head",
        "hidden",
        "key",
        "price",
        "quantity",
        "quote_per_lot",
        "reserved_per_lot",
        "side",
        "tail",
    )

    def __init__(self, side: BookSide, key: int) -> None:
        self.side = side
        self.key = key
        self.price = abs(key)
        self.quantity = self.hidden = 0
        self.quote_per_lot = self.price * side.book.tick_units
        self.reserved_per_lot = self.quote_per_lot if key > 0 else side.book.lot_units
        if side.book.order_entry is not None:
            self.reserved_per_lot = 0
        self.head: Order  # these two mean nothing while the quantity is 0
        self.tail: Order

    def orders(self) -> Iterator[Order]:
        """The orders of the level, oldest first."""
        order: Order | None = self.head
        while order is not None:
            yield order
            order = order.next


class BookSide:
    """The bids or the asks of a market. `token` is what resting orders of this side reserve.

    `keys` are those of its best levels, ascending, and empty only if the side is. `worse` are lists
    of all others, the worst first.
    `changes` counts the orders that came to rest and those that left other than by a fill.
    `owned` holds, while orders wait for an auction, what `owned_by` has found. Only levels with
    keys from `low_key` to `high_key` trade: the others are beyond the market's band.
    `pool_key` is that of the next lot of the market's liquidity pool, or `NO_KEY`.
    """

    __slots__ = (
        "book",
        "changes",
        "high_key",
        "keys",
        "levels",
        "levels_max",
        "low_key",
        "market",
        "owned",
        "pool_key",
        "side",
        "token",
        "worse",
    )

    def __init__(self, side: Side, book: Book) -> None:
        self.side: Final = side
        self.book: Final = book
        self.market: Final = book.market
        self.token: Final = book.quote if side is Side.BUY else book.base
        self.levels: Final[dict[int, Level]] = {}
        self.levels_max = EMPTY_LEVELS_MAX
        self.keys: Final[list[int]] = []
        self.worse: Final[list[list[int]]] = []
        self.owned: Final[dict[Account, list[tuple[int, int]]]] = {}
        self.changes = 0
        self.low_key = ANY_PRICE_KEY
        self.high_key = -ANY_PRICE_KEY
        self.pool_key = NO_KEY

    @property
    def best(self) -> Level | None:
        """The best level of resting orders."""
        return self.levels[self.keys[-1]] if self.keys else None

    @property
    def best_key(self) -> int | None:
        """The key of the best offer, be it a resting order's or the pool's."""
        key = max(self.keys[-1], self.pool_key) if self.keys else self.pool_key
        return None if key == NO_KEY else key

    def pool_within(self, limit_key: int) -> LiquidityPool | None:
        """The market's pool, if an order with this limit reaches it at once."""
        if self.pool_key < limit_key or self.pool_key == NO_KEY or self.book.is_calling:
            return None
        return self.book.pool

    def from_best(self) -> Iterator[Level]:
        """All levels, the best first."""
        for key in reversed(self.keys):  # a generator expression would be a list once compiled
            yield self.levels[key]
        for keys in reversed(self.worse):
            for key in reversed(keys):
                yield self.levels[key]

    def orders(self) -> Iterator[Order]:
        """All orders, as they match: the best level first, there the oldest."""
        for level in self.from_best():
            yield from level.orders()

    def open_level(self, key: int) -> Level:
        """The empty level at `key`, ready for its first order, which has to follow at once.

        Levels that emptied are kept for their price's return, until there are more levels than
        twice those that were in use the last time, and `EMPTY_LEVELS_MAX`.
        """
        keys, place = self._keys_around(key) if self.worse else (self.keys, 0)
        insort(keys, key)
        if len(keys) > KEYS_ITEMS_MAX:
            half = len(keys) // 2
            self.worse.insert(place, keys[:half])
            del keys[:half]
        level = self.levels.get(key)
        if level is None:
            if len(self.levels) >= self.levels_max:
                self._drop_empty_levels()
            level = self.levels[key] = Level(self, key)
        return level

    def _drop_empty_levels(self) -> None:
        """Break each one's cycle with its last order, which only a full collection would free."""
        levels = list(self.levels.values())
        self.levels.clear()
        for level in levels:
            if level.quantity:
                self.levels[level.key] = level
            else:
                level.head = level.tail = _NO_ORDER
        self.levels_max = 2 * len(self.levels) + EMPTY_LEVELS_MAX

    def append(self, key: int, lots: int) -> Order:
        """A new order, the last in the queue at `key`, with `lots` remaining.

        The caller fills in the rest of it: to hand all of it on would take twice the time.
        """
        level, order = self.levels.get(key), Order()
        if level is not None and level.quantity:
            order.previous = level.tail
            level.tail.next = order
        else:
            level = self.open_level(key)
            order.previous = None
            level.head = order
        level.tail, order.next, order.level = order, None, level
        order.remaining, order.hidden = lots, None
        level.quantity += lots
        self.changes += 1
        return order

    def close_level(self, level: Level) -> None:
        """Take an emptied level out of the sorted prices."""
        keys, place = self._keys_around(level.key) if self.worse else (self.keys, 0)
        del keys[bisect_left(keys, level.key)]
        if not keys and place < len(self.worse):
            del self.worse[place]
        elif not keys:
            self.refill()

    def refill(self) -> None:
        """Go on with the next best prices, if there are any: none of `keys` is left."""
        if self.worse:
            self.keys.extend(self.worse.pop())

    def _keys_around(self, key: int) -> tuple[list[int], int]:
        """The sorted list to which `key` belongs, and its place in `worse`, which is not empty, or
        after its end."""
        if key >= self.keys[0]:
            return self.keys, len(self.worse)
        place = max(0, bisect_right(self.worse, key, key=itemgetter(0)) - 1)
        return self.worse[place], place

    def best_keys(self, levels: int) -> list[int]:
        """Those of the best `levels` levels, ascending."""
        found, place = self.keys, len(self.worse)
        while len(found) < levels and place:
            place -= 1
            found = self.worse[place] + found
        return found[-levels:] if levels > 0 else []

    def has_in_band(self, key: int) -> bool:
        """Whether a level with this key may trade now."""
        return self.low_key <= key <= self.high_key

    def owned_by(self, account: Account) -> list[tuple[int, int]]:
        """(key, negated number) of an account's orders, the one that would match first at the end.

        They are looked up once: a halt has to sort the orders of those alone who act in it.
        """
        own = self.owned.get(account)
        if own is None:
            orders = account.orders.get(self.market, {}).values()
            found = [(item.level.key, -item.number) for item in orders if item.level.side is self]
            own = self.owned[account] = sorted(found)
        return own

    def note(self, order: Order) -> None:
        """An order is about to come to rest."""
        insort(self.owned_by(order.account), (order.level.key, -order.number))

    def forget(self, order: Order) -> None:
        """An order leaves."""
        own = self.owned.get(order.account)
        if own is not None:
            del own[bisect_left(own, (order.level.key, -order.number))]

    def depth(self, levels: int) -> list[tuple[int, int]]:
        """(price in ticks, quantity in lots) of the best `levels` levels, the best first."""
        found = [(abs(key), self.levels[key].quantity) for key in reversed(self.best_keys(levels))]
        return self.with_pool(found, levels, 1)

    def with_pool(
        self, resting: list[tuple[int, int]], levels: int, step: int
    ) -> list[tuple[int, int]]:
        """The best `levels` of the `resting` ones and the pool's, in multiples of `step` ticks."""
        pool = self.book.pool
        if pool is None or self.pool_key == NO_KEY:
            return resting
        merged = dict(resting)
        for key, lots in pool.depth(self, levels, step):
            merged[abs(key)] = merged.get(abs(key), 0) + lots
        return sorted(merged.items(), reverse=self.side is Side.BUY)[:levels]


class Book:
    """The two sides of a market and its parameters. `trades` counts its trades so far.

    An order of more lots than `size_max`, or of more than `notional_max` ticks x lots, would be
    worth more units than an amount can say; where the market `is_closed` every order is too large.
    With `auction_ms` above 0 orders meet in auctions only. `maker_ppm` and `taker_ppm` are its fees
    by the tier of who pays them. While the book `is_calling` they wait for one; `passing` are those
    open ones, by number, that it closes. `may_halt` says whether an order that would trade beyond
    the band lets the book call, see `exchange.matching.halts`; that call ends at block time
    `reopens_ms`, 0 without one. `watched` counts the orders that wait outside the book for
    what happens there; `places` says how many each owner has, see `exchange.orders.places`.

    The orders of a perpetual market go to its `order_entry`, and reserve nothing. A spot market
    may have a liquidity `pool`.
    """

    __slots__ = (
        "asks",
        "auction_ms",
        "base",
        "bids",
        "is_calling",
        "is_closed",
        "lot_units",
        "maker_ppm",
        "market",
        "may_halt",
        "meter",
        "notional_max",
        "order_entry",
        "passing",
        "places",
        "pool",
        "quote",
        "reopens_ms",
        "size_max",
        "symbol",
        "taker_ppm",
        "tick_units",
        "trades",
        "watched",
    )

    def __init__(
        self, market: int, parameters: Market, tiers: Sequence[FeeTier], meter: WorkMeter
    ) -> None:
        self.market: Final = market
        self.meter: Final = meter
        self.symbol: Final = parameters.symbol
        self.base: Final = parameters.base
        self.quote: Final = parameters.quote
        self.lot_units: Final = parameters.lot_units
        self.tick_units: Final = parameters.tick_units
        self.size_max = AMOUNT_MAX // parameters.lot_units
        self.notional_max: Final = AMOUNT_MAX // parameters.tick_units
        self.maker_ppm: tuple[int, ...] = ()
        self.taker_ppm: tuple[int, ...] = ()
        self.bids: Final = BookSide(Side.BUY, self)
        self.asks: Final = BookSide(Side.SELL, self)
        self.auction_ms: Final = parameters.rules.auction_ms
        self.order_entry: MarginedOrders | None = None
        self.pool: LiquidityPool | None = None
        self.is_calling = False
        self.is_closed = False
        self.may_halt = True
        self.reopens_ms = 0
        self.passing: dict[int, Order] = {}
        self.trades = 0
        self.watched = 0
        self.places: dict[Account, int] = {}
        self.set_fees(parameters, tiers)
        if parameters.rules.auction_ms or parameters.rules.opening_ms:
            self.call()

    def set_fees(self, parameters: Market, tiers: Sequence[FeeTier]) -> None:
        """Charge this market's fees from now on. Orders reserve nothing for fees."""
        self.maker_ppm = rates(parameters.maker_ppm, [tier.maker_discount_ppm for tier in tiers])
        self.taker_ppm = rates(parameters.taker_ppm, [tier.taker_discount_ppm for tier in tiers])

    @property
    def sequence(self) -> int:
        """Grows with every order that rests, leaves or is filled, and with every position."""
        return self.bids.changes + self.asks.changes + self.trades

    @property
    def band(self) -> tuple[int, int] | None:
        """The lowest and the highest price in ticks at which it trades now, None for any."""
        low, high = self.bids.low_key, -self.asks.low_key
        return (low, high) if ANY_PRICE_KEY < low <= high else None

    def call(self) -> None:
        """Let orders wait from now on until an auction is held."""
        self.is_calling = True
        self.limit(-ANY_PRICE_KEY, ANY_PRICE_KEY)  # no price is in there

    def trade(self) -> None:
        """Let orders meet at once from now on; none may cross."""
        self.is_calling = False
        self.limit(ANY_PRICE_KEY, -ANY_PRICE_KEY)
        self.reopens_ms = 0
        self.bids.owned.clear()
        self.asks.owned.clear()

    def limit(self, low: int, high: int) -> None:
        """Let no trade be below the price `low` or above `high`, in ticks."""
        self.bids.low_key, self.bids.high_key = low, high
        self.asks.low_key, self.asks.high_key = -high, -low

    def clearing(self) -> Clearing | None:
        """What an auction would come to now, None when nothing would trade."""
        if self.pool is not None and self.is_calling:
            return self.pool.clearing()
        bids, asks = (
            ((level.price, level.quantity + level.hidden) for level in side.from_best())
            for side in (self.bids, self.asks)
        )
        return clear(bids, asks)
