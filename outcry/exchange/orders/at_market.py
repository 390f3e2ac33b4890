"""Triggered orders without a price, where their market's band stops them.

A trader with a stop-loss wants to be out, and the worst moment for it is the one in which nobody
offers a price near the last trades. So such an order does not end there as one does that was just
sent: its owner may be away. It goes on, as a parent order, until all of it is traded, and takes
after each block what is offered within the band by then, the oldest first. It never halts the
market, and the band keeps it from selling to the first who asks for a gift.

Where a market has no band there is no such protection: what nobody takes at once is cancelled.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from outcry.exchange.types.actions import Lifetime, Place, Reduce, Side

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.parents import Parent
    from outcry.exchange.work.meter import WorkMeter

CHILD_ORDERS_PER_BLOCK_MAX = 500  # markets in which any wait share them; the next block goes on


class AtMarkets:
    """The triggered market orders that go on after a band has stopped them.

    They are by market and side, in the order in which they came.
    """

    def __init__(self, books: Sequence[Book], meter: WorkMeter) -> None:
        self._books, self._meter = books, meter
        self._queues: list[dict[Side, dict[int, Parent]]] = [
            {side: {} for side in Side} for _ in books
        ]

    def open_market(self) -> None:
        """There is one more, behind all others; its book is there."""
        self._queues.append({side: {} for side in Side})

    def __len__(self) -> int:
        return sum(len(queue) for sides in self._queues for queue in sides.values())

    def _queue(self, order: Place) -> dict[int, Parent]:
        return self._queues[order.market][order.side]

    def takes(self, account: Account, order: Place) -> bool:
        """Whether an order that was triggered goes on where the band stops it.

        In a perpetual market only those do that close a position: others would hold them up while
        the price is not good.
        """
        book = self._books[order.market]
        if book.order_entry is not None and not (
            isinstance(order, Reduce) and book.order_entry.closable(account, order.side)
        ):
            return False
        return not order.price and order.lifetime is Lifetime.IOC and book.band is not None

    def is_stuck(self, order: Place) -> bool:
        """Whether nobody trades with such an order now, or others have waited for that before."""
        book = self._books[order.market]
        against = book.asks if order.side is Side.BUY else book.bids
        best = against.best_key
        return bool(self._queue(order)) or best is None or not against.has_in_band(best)

    def add(self, parent: Parent) -> None:
        """Let an order go on."""
        self._queue(parent.order)[parent.number] = parent

    def remove(self, parent: Parent) -> None:
        """Let an order wait no longer."""
        del self._queue(parent.order)[parent.number]

    def has_work(self, market: int) -> bool:
        """Whether the first one of a side of this market finds offers."""
        queues = self._queues[market].values()
        return any(next(iter(queue.values())).finds_offers for queue in queues if queue)

    def work(self, markets: Sequence[int]) -> Iterator[None]:
        """Place those that find offers in these markets; pauses after each."""
        queues = [queue for market in markets for queue in self._queues[market].values() if queue]
        for queue in queues:
            for _ in self._meter.turns(max(1, CHILD_ORDERS_PER_BLOCK_MAX // len(queues))):
                parent = next(iter(queue.values()), None)
                if parent is None or not parent.finds_offers:
                    break  # nor do those behind it
                parent.place(parent.left)
                yield
