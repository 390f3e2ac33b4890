"""The liquidity pool of one market: its curve, its positions, and its quotes in the book.

The pool trades while its next lot, with the fee, is better than the best resting order. Several
lots are one swap, whose sum is rounded once and shared by two neighbouring prices. The last lot has
its own price, so stop orders and candles see where the pool stands. Self-trade prevention ignores
positions. Providers get all of the pool's fee, and takers also pay the market's.

A step is a crossed bound, or each 256th possible one. An envelope has as many steps as an order,
and each planned swap takes one more, even if it is refused; later actions get E670.
"""

from bisect import bisect_left, insort
from typing import Final, Protocol

from outcry.exchange.context import ExchangeContext
from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules import auctions
from outcry.features.amm.rules.claims import Position, Reward
from outcry.features.amm.rules.mean import MeanTick
from outcry.features.pricing.rules.reference_prices import ReferencePrices
from outcry.primitives.liquidity.arithmetic import BASE, Q96, QUOTE, moved, root_at, root_of
from outcry.primitives.liquidity.curve import STEPS_MAX, Curve, Point, Walk
from outcry.primitives.liquidity.lots import FINE, NO_KEY, Quoter, Sweep, depth

TRADE_WORK: Final = 20  # for the new quotes after a trade
FEE_COUNTERS: Final = 2  # those of rewards follow
CACHED_DEPTHS_MAX: Final = 16  # then the cache begins anew


class PoolListener(Protocol):
    """What a pool tells its feature about the engine's calls."""

    def on_move(self, pool: "Pool", tick: int) -> None:
        """The price has moved away from this pool tick."""

    def on_close(self, pool: "Pool") -> None:
        """The market is closed."""

    def may_quote(self, pool: "Pool", side: BookSide) -> bool:
        """Whether the pool's next lot on this side may be offered in the book."""


class Pool:
    """A market's `LiquidityPool`.

    tokens      by growth counter: base and quote for the fees, then those of rewards
    accrued_ms  the block time up to which `rewards` are in the curve's counters
    cover       by sponsor, the quote units that are free for new positions
    hidden_ms   the time up to `accrued_ms` in which the clock of its mean has stood still
    """

    def __init__(
        self,
        context: ExchangeContext,
        book: Book,
        fee_ppm: int,
        account: Account,
        listener: PoolListener,
    ) -> None:
        self.context, self.book, self.account = context, book, account
        self.meter = context.engine.meter
        self.curve = Curve(fee_ppm)
        self.tokens = [book.base, book.quote]
        self.positions: dict[int, Position] = {}
        self.rewards: list[Reward] = []
        self.accrued_ms = self.hidden_ms = 0
        self.cover: dict[Account, int] = {}
        self.mean = MeanTick()
        self._listener = listener
        self._quoters = {
            side: Quoter(self.curve, book.lot_units, book.tick_units, side is book.asks)
            for side in (book.bids, book.asks)
        }
        self._range_orders: tuple[list[tuple[int, int]], ...] = [], []  # by the token sold
        self._depths: dict[tuple[BookSide, int], tuple[int, list[tuple[int, int]]]] = {}
        self._clearing: tuple[int, Clearing | None] = -1, None  # at a sequence of the book

    # ---- for the engine -----------------------------------------------------------------------

    def sweep(self, side: BookSide) -> Sweep:
        sweep = self.curve_sweep(side)
        sweep.key = side.pool_key
        return sweep

    def commit(self, sweep: Sweep, price: int = 0) -> None:
        self.meter.used += sweep.steps
        if sweep.lots:
            self.meter.add(TRADE_WORK + sweep.steps * len(self.tokens) // FEE_COUNTERS)
            tick = self.curve.point.tick
            self.accrue()
            sweep.commit(price)
            self._listener.on_move(self, tick)
            self.quote()

    def depth(self, side: BookSide, levels: int, step: int) -> list[tuple[int, int]]:
        known, found = self._depths.get((side, step), (0, []))
        if known < levels:
            if len(self._depths) >= CACHED_DEPTHS_MAX:
                self._depths.clear()
            found = depth(self._quoters[side], levels, step)
            self._depths[side, step] = levels, found
        return found[:levels]

    def clearing(self) -> Clearing | None:
        if self._clearing[0] != self.book.sequence:
            self._clearing = self.book.sequence, auctions.clearing(self, self.book)
        return self._clearing[1]

    def hold_auction(self) -> None:
        auctions.hold(self.context.engine, self, self.book)

    def republish(self) -> None:
        bids, asks = self.book.bids, self.book.asks
        before = bids.pool_key, asks.pool_key
        self._publish()
        bids.changes += (bids.pool_key, asks.pool_key) != before

    def close(self) -> None:
        self.quote()
        self._listener.on_close(self)

    # ---- the price ----------------------------------------------------------------------------

    def quote(self) -> None:
        """Tell the book the best bid and ask; this has to follow all changes of the curve."""
        self._depths.clear()
        self._clearing = -1, None
        for quoter in self._quoters.values():
            quoter.refresh()
            self.meter.used += max(0, quoter.first.walk.end.steps - 1)
        self._publish()

    def _publish(self) -> None:
        for side, quoter in self._quoters.items():
            is_quoted = not self.book.is_closed and self._listener.may_quote(self, side)
            side.pool_key = quoter.key_of(quoter.first) if is_quoted else NO_KEY

    def curve_sweep(self, side: BookSide) -> Sweep:
        """Begin to plan an order against one side of the curve, even if that is not quoted."""
        return Sweep(self._quoters[side])

    def crossed_order(self, side: BookSide) -> Order | None:
        """The first resting order that the next lot of a side crosses, while the market trades."""
        book, quoter = self.book, self._quoters[side]
        level = (book.asks if side is book.bids else book.bids).best
        if level is None or book.is_calling or book.is_closed:
            return None
        return level.head if quoter.key_of(quoter.first) >= -level.key else None

    def move(self, walk: Walk) -> None:
        """Carry out a walk of less than a lot, which a provider has paid for."""
        tick = self.curve.point.tick
        self.accrue()
        self.curve.commit(walk)
        self._listener.on_move(self, tick)

    def would_match(self, point: Point, lower: int, upper: int, liquidity: int) -> bool:
        """Whether the pool would cross a resting order at a point, with one more position."""
        curve, book, before = self.curve, self.book, self.curve.point
        curve.point = point.after(0)
        curve.change(lower, upper, liquidity)
        crosses = False
        for side, other in ((book.bids, book.asks), (book.asks, book.bids)):
            if other.keys:
                lot = self._quoters[side].swap(curve.point, 1)
                self.meter.used += lot.walk.end.steps
                crosses |= self._quoters[side].key_of(lot) >= -other.keys[-1]
        curve.change(lower, upper, -liquidity)
        curve.point = before
        return crosses

    @property
    def mean_tick(self) -> int:
        """The pool tick's mean over the last day, or since the pool was last empty."""
        return self.mean.at(self.curve.point.tick, self.clock_ms)

    @property
    def reference_root(self) -> int:
        """The root of the oracle's price if both tokens have one, otherwise that of the mean."""
        prices, base, quote = self.context.the(ReferencePrices), self.book.base, self.book.quote
        if not (prices.is_external(base) and prices.is_external(quote)):
            return root_at(self.mean_tick)
        return root_of(prices.convert(Q96, base, quote), Q96)

    # ---- time ---------------------------------------------------------------------------------

    @property
    def clock_ms(self) -> int:
        """The time by which the mean is weighted.

        It stands still while the next lot is too many steps away to be quoted, because no arbitrage
        could correct the price then.
        """
        steps = max(quoter.first.walk.end.steps for quoter in self._quoters.values())
        is_hidden = steps >= STEPS_MAX
        return (self.accrued_ms if is_hidden else self.context.time_ms) - self.hidden_ms

    def growth(self) -> list[int]:
        """The curve's counters with the rewards up to now; changes nothing."""
        growth = list(self.curve.growth)
        for reward in self.rewards:
            if pending := reward.pending():
                growth[reward.counter] += (pending << 128) // self.curve.point.liquidity
        return growth

    def accrue(self) -> None:
        """Count the time so far, before the price, the liquidity or the rewards change."""
        now_ms = self.context.time_ms
        if self.accrued_ms == now_ms:
            return
        self.curve.growth = self.growth()
        for reward in self.rewards:
            reward.spent += reward.pending()
        self.hidden_ms, self.accrued_ms = now_ms - self.clock_ms, now_ms
        if self.positions:
            self.mean.advance(self.curve.point.tick, self.clock_ms)

    def reward_counter(self, token: int) -> int:
        """The counter for rewards in a token, which begins now if there was none."""
        if token not in self.tokens[FEE_COUNTERS:]:
            self.tokens.append(token)
            self.meter.look(len(self.curve.bounds) + len(self.positions))
            self.curve.add_counter()
            for position in self.positions.values():
                position.inside.append(0)
                position.collected.append(0)
        return self.tokens.index(token, FEE_COUNTERS)

    # ---- positions ----------------------------------------------------------------------------

    def insert(self, position: Position) -> None:
        """Put a position on the curve."""
        if not self.mean.marks:
            self.mean.advance(self.curve.point.tick, self.clock_ms)
        self.positions[position.number] = position
        self.curve.change(position.lower, position.upper, position.liquidity)
        if position.sells is not None:
            insort(self._range_orders[position.sells], self._rank(position))

    def delete(self, position: Position) -> None:
        """Take a position off the curve."""
        del self.positions[position.number]
        self.curve.change(position.lower, position.upper, -position.liquidity)
        if position.sells is not None:
            queue = self._range_orders[position.sells]
            del queue[bisect_left(queue, self._rank(position))]
        if not self.positions:
            self.mean = MeanTick()

    def _rank(self, order: Position) -> tuple[int, int]:
        """A range order's place in its queue, by the root beyond which it has no whole lot left.

        The far bound would not do: if no other liquidity lies there, whole lots never pass it.
        """
        lot = self.book.lot_units * FINE
        if order.sells == BASE:
            return -moved(BASE, root_at(order.upper), order.liquidity, lot), -order.number
        return moved(BASE, root_at(order.lower), order.liquidity, -lot), -order.number

    def filled_range_orders(self) -> list[Position]:
        """The range orders that have less than a lot left, in the order in which they got there."""
        if not any(self._range_orders):
            return []
        root, ranks = self.curve.point.root, list[tuple[int, int]]()
        for sold, reached in ((BASE, -root), (QUOTE, root)):
            queue = self._range_orders[sold]
            ranks += reversed(queue[bisect_left(queue, (reached, 0)) :])
        return [self.positions[-number] for _, number in ranks]
