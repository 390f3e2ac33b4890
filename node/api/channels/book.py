"""Channel `book`: the best levels of a market, as differences between executed blocks.

All subscriptions of a market share one *base*: the book that they were sent last. A change is
the difference between the base and the book now, and the book now becomes the base. A
new subscriber makes the others catch up first, so that all stand on the same base.

A grouped book is merged from up to thousands of levels. So it is not made for each block, but by
a task that rests many times as long as it has worked.
"""

import time
from collections.abc import Collection, Iterator
from dataclasses import replace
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
GROUPED_REST: Final = 9  # times as long as a grouped book took: all get a tenth of the processor


class BookChannel:
    def __init__(self, node: NodeInterface) -> None:
        self._node = node
        self._bases: dict[Topic, tuple[int, Book]] = {}
        self._behind: set[Topic] = set()  # grouped ones that have not seen the newest block
        self._wake = trio.Event()

    async def snapshot(self, topic: Topic, publish: Publish) -> Snapshot:
        change = self._advance(topic)
        if change is not None:
            publish(change)
        height, book = self._bases[topic] = (self._node.exchange.height, self._book(topic))
        return Snapshot(height, _data(book, book.bids, book.asks))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        if not isinstance(update, BlockUpdate):
            return
        for topic in topics:
            if _is_grouped(topic):
                self._behind.add(topic)
                self._wake.set()
            elif (change := self._advance(topic)) is not None:
                yield change

    def left(self, topic: Topic) -> None:
        self._bases.pop(topic, None)
        self._behind.discard(topic)

    async def run(self, publish: Publish) -> None:
        """Let grouped books catch up, for ever."""
        while True:
            await self._wake.wait()
            self._wake = trio.Event()
            behind, self._behind = self._behind, set()
            worked_s = 0.0
            for topic in behind:
                began_s = time.thread_time()
                if (change := self._advance(topic)) is not None:
                    publish(change)
                worked_s += time.thread_time() - began_s
                await trio.lowlevel.checkpoint()
            await trio.sleep(max(GROUPED_INTERVAL_S, GROUPED_REST * worked_s))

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
