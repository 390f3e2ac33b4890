"""All or none: an order waits until the book can fill it whole, and then trades at once.

After each block in which a market has changed the best prices are tried first, then the oldest
orders, each like a fill-or-kill: 100 others may fill it at most. Two such orders never meet, as
neither is in the book.

To look at one takes some microseconds and costs nobody anything, so a block looks at a limited
number, and the next one goes on behind them. Where nobody offers what the best of them asks for, a
block looks at that one alone.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from outcry.exchange.matching.fillability import cost_to_fill
from outcry.exchange.types.actions import Side
from outcry.primitives.codec import Record, Unsigned

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.orders.parents import Parent

TRIES_PER_BLOCK_MAX = 500  # sides of markets that have changed share them; the next block goes on

_Rank = tuple[int, int]


def _rank(parent: Parent) -> _Rank:
    """Its place among those that buy, or that sell, in a market: ascending."""
    return parent.limit_key, parent.number


class TriedRecord(Record):
    """The stored state of a book side where all-or-none orders wait, or did: the book state against
    which they were `tried`, or None, and the place of the first that still has to be."""

    market: Unsigned
    side: Side
    tried: tuple[int, int, int] | None
    rest: tuple[int, int] | None


class _Queue:
    """Those that buy, or those that sell, in one market, the best price first, then the oldest.

    All were `tried` against the book as it was at that sequence and with that band; those from
    `rest` on are still to be, unless that is None.
    """

    def __init__(self, book: Book) -> None:
        self.book = book
        self.orders: list[Parent] = []
        self.tried: tuple[int, int, int] | None = None
        self.rest: _Rank | None = None

    @property
    def _now(self) -> tuple[int, int, int]:
        bids = self.book.bids
        return self.book.sequence, bids.low_key, bids.high_key

    @property
    def _steps(self) -> int:
        return 0 if self.book.pool is None else self.book.meter.used

    @property
    def has_changed(self) -> bool:
        """Whether there is anything to try."""
        return bool(self.orders) and (self.rest is not None or self.tried != self._now)

    def work(self, tries: int) -> Iterator[None]:
        """Place those that can be filled; pauses after each."""
        first = 0
        if self.rest is None:
            self.tried = self._now
        else:
            first = bisect_left(self.orders, self.rest, key=_rank)
        found = self.orders[first : first + tries + 1]
        self.rest = _rank(found.pop()) if len(found) > tries else None
        end, meter, work = self._steps + tries, self.book.meter, self.book.meter.work
        for place, parent in enumerate(found):
            # Each step in the pool counts as a try.
            if self._steps + place >= end or meter.turns_since(work) >= tries:
                self.rest = _rank(parent)
                return
            if not parent.finds_offers:
                self.rest = None  # nor do those behind it
                return
            if parent.is_waiting and _is_fillable(parent):
                order_entry = self.book.order_entry
                if order_entry is not None and order_entry.lacks_makers(
                    parent.account, parent.order
                ):
                    self.rest = parent.limit_key, parent.number + 1  # one such look in a block
                    return
                parent.place(parent.left)
                yield


class AllOrNones:
    """All orders that wait to be filled whole."""

    def __init__(self, books: Sequence[Book]) -> None:
        self._queues = [{side: _Queue(book) for side in Side} for book in books]

    def open_market(self, book: Book) -> None:
        """There is one more, behind all others."""
        self._queues.append({side: _Queue(book) for side in Side})

    def __len__(self) -> int:
        return sum(len(queue.orders) for sides in self._queues for queue in sides.values())

    def _queue(self, parent: Parent) -> _Queue:
        return self._queues[parent.market][parent.action.order.side]

    def add(self, parent: Parent) -> None:
        """Let an order wait, and be tried after this block."""
        queue = self._queue(parent)
        insort(queue.orders, parent, key=_rank)
        queue.tried = None

    def remove(self, parent: Parent) -> None:
        """Let an order wait no longer."""
        orders = self._queue(parent).orders
        del orders[bisect_left(orders, _rank(parent), key=_rank)]

    def record(self) -> list[TriedRecord]:
        """How far each side with orders was tried; the orders are with the parents."""
        return [
            TriedRecord(market, side, queue.tried, queue.rest)
            for market, sides in enumerate(self._queues)
            for side, queue in sides.items()
            if queue.orders or queue.rest is not None
        ]

    def restore(self, record: Sequence[TriedRecord]) -> None:
        """Remember it, once the orders are there."""
        for kept in record:
            queue = self._queues[kept.market][kept.side]
            queue.tried, queue.rest = kept.tried, kept.rest

    def has_work(self, market: int) -> bool:
        """Whether any in this market is still to be tried against the book as it is."""
        return any(queue.has_changed for queue in self._queues[market].values())

    def work(self, markets: Sequence[int]) -> Iterator[None]:
        """Place those that can be filled now in these markets; pauses after each."""
        sides = (queue for market in markets for queue in self._queues[market].values())
        queues = [queue for queue in sides if queue.has_changed]
        for queue in queues:
            yield from queue.work(max(1, TRIES_PER_BLOCK_MAX // len(queues)))


def _is_fillable(parent: Parent) -> bool:
    lots, mode = parent.left, parent.action.order.self_trade
    cost = cost_to_fill(parent.account, parent.against, parent.limit_key, lots, mode)
    return cost is not None
