"""Channel `book`: the best levels of a market, as differences between executed blocks.

All subscriptions of a market share one *base*: the book that they were sent last. A change is
the difference between the base and the book now, and the book now becomes the base. A
new subscriber makes the others catch up first, so that all stand on the same base.

A grouped book is merged from up to thousands of levels. So it is not made for each block, but by
a task that rests many times as long as it has worked. Another such task makes the books that have
an `interval`. Their new subscribers begin from the base, and so cause no update for the others.
"""

import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from typing import Final

import trio

from outcry.answers.markets import BookData, Level
from outcry.exchange import BookView as Book
from outcry.exchange.views import book_checksum
from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.routes.markets import auction_view, market_id
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import BlockUpdate, Update

STREAM_LEVELS: Final = 100  # of each side; deeper ones come into view as others go
GROUPED_INTERVAL_S: Final = 0.05  # at least, between two updates of a grouped book
THROTTLED_INTERVAL_S: Final = 0.1  # at least, between two updates of a book with an `interval`
GROUPED_REST: Final = 9  # times as long as a grouped book took: all get a tenth of the processor


@dataclass
class _Backlog:
    """Books that have not seen the newest block, and the least time between two rounds of them."""

    interval_s: float
    topics: set[Topic] = field(default_factory=set)
    idle: trio.lowlevel.ParkingLot = field(default_factory=trio.lowlevel.ParkingLot)


class BookChannel:
    def __init__(self, node: NodeInterface) -> None:
        self._node = node
        self._bases: dict[Topic, tuple[int, Book]] = {}
        self._grouped = _Backlog(GROUPED_INTERVAL_S)
        self._throttled = _Backlog(THROTTLED_INTERVAL_S)
        self._next_s: dict[Topic, float] = {}  # when a book with an `interval` may be made again

    async def snapshot(self, topic: Topic, publish: Publish) -> Snapshot:
        if topic.interval is None or topic not in self._bases:
            if (change := self._advance(topic)) is not None:
                publish(change)
            self._bases[topic] = (self._node.exchange.height, self._book(topic))
        height, book = self._bases[topic]
        return Snapshot(height, _data(book, book.bids, book.asks))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        for topic in topics:
            if _is_grouped(topic) or topic.interval:
                backlog = self._grouped if _is_grouped(topic) else self._throttled
                backlog.topics.add(topic)
                backlog.idle.unpark()
            elif (change := self._advance(topic)) is not None:
                yield change

    def left(self, topic: Topic) -> None:
        self._bases.pop(topic, None)
        self._next_s.pop(topic, None)

    async def run(self, publish: Publish) -> None:
        """Let grouped books and those with an interval catch up, for ever."""
        async with trio.open_nursery() as nursery:
            for backlog in (self._grouped, self._throttled):
                nursery.start_soon(self._catch_up, backlog, publish)

    async def _catch_up(self, backlog: _Backlog, publish: Publish) -> None:
        while True:
            if not backlog.topics:
                await backlog.idle.park()
            behind, backlog.topics = backlog.topics, set()
            worked_s = 0.0
            for topic in behind:
                if topic in self._next_s and trio.current_time() < self._next_s[topic]:
                    backlog.topics.add(topic)
                    continue
                began_s = time.thread_time()
                if (change := self._advance(topic)) is not None:
                    publish(change)
                    if topic.interval:
                        self._next_s[topic] = trio.current_time() + THROTTLED_INTERVAL_S
                worked_s += time.thread_time() - began_s
                await trio.lowlevel.checkpoint()
            await trio.sleep(max(backlog.interval_s, GROUPED_REST * worked_s))

    def _advance(self, topic: Topic) -> Change | None:
        """Move a base to the book as it is now; None without a base, or without a difference."""
        if topic not in self._bases:
            return None
        before_height, before = self._bases[topic]
        height = self._node.exchange.height
        if height == before_height:
            return None
        book = self._book(topic)
        self._bases[topic] = (height, book)
        if _state(book) == _state(before):
            return None
        bids, asks = _difference(before.bids, book.bids), _difference(before.asks, book.asks)
        return Change(topic, height, _data(book, bids, asks))

    def _book(self, topic: Topic) -> Book:
        market = market_id(self._node.exchange, topic.market or "")
        book = self._node.exchange.book(market, STREAM_LEVELS, topic.group or 1)
        if not _is_grouped(topic):
            return book
        return replace(book, checksum=book_checksum(book.bids, book.asks))  # of what is sent


def _is_grouped(topic: Topic) -> bool:
    return (topic.group or 1) > 1


def _data(book: Book, bids: list[Level], asks: list[Level]) -> BookData:
    auction = auction_view(book.auction)
    return BookData(book.sequence, book.checksum, bids, asks, auction, book.closed, book.reopens_ms)


def _state(book: Book) -> tuple[int, bool, int]:
    """Where nothing of this changes, nothing that is published does."""
    return book.sequence, book.closed, book.reopens_ms


def _difference(before: list[Level], now: list[Level]) -> list[Level]:
    """Levels that are new or have another quantity, then those gone with quantity 0."""
    known, found = dict(before), dict(now)
    changed = [level for level in now if known.get(level[0]) != level[1]]
    return changed + [(price, 0) for price in known if price not in found]
