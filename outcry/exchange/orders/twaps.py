"""TWAP orders: even slices over a span of time, near the time-weighted average price.

Of n slices the first is due at once, the last when the span is over, and the others evenly between
them. Once k of them are due, floor(size * k / n) lots should be traded: so the slices come to
exactly the size, however it divides. What one did not get, because nobody offered it within the
limit, the next ones catch up, with three times an even slice at most: who keeps the price away for
most of the time must not be able to sell all of it at once afterwards. What is missing after the
last slice is not traded.

A span means time in which the order can trade. So a market has a clock of its own that
stands while the market has halted, or has not opened yet: the slices go on after it as they would
have, and the order ends so much later.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from outcry.exchange.due import NEVER
from outcry.exchange.orders.places import parent_of
from outcry.exchange.orders.timetable import Timetable, TimetableRecord, Timetables
from outcry.exchange.types.actions import Twap
from outcry.primitives.codec import Record, Unsigned

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.parents import Parent
    from outcry.exchange.work.meter import WorkMeter

SLICES_PER_BLOCK_MAX = 500  # markets in which any are due share them; the next block goes on
CATCH_UP_SLICES_MAX = 3  # a child is no larger than so many even slices


class TwapsRecord(Record):
    """The stored state of `Twaps`.

    By market: how far its clock is behind block time, and when which order goes on.
    """

    stood_ms: list[Unsigned]
    markets: list[TimetableRecord]


class Twaps:
    """The schedule of the next slices of TWAP orders, by the clock of each market.

    `stood_ms` says for each market how far its clock is behind block time.
    """

    def __init__(self, books: Sequence[Book], meter: WorkMeter) -> None:
        self._books, self._meter = books, meter
        self._markets = Timetables()
        self._time_ms = 0
        self.stood_ms: list[int] = []
        for _ in books:
            self.open_market()

    def open_market(self) -> None:
        """There is one more, behind all others."""
        self._markets.open_market()
        self.stood_ms.append(0)

    def begin_block(self, before_ms: int, time_ms: int) -> None:
        """Let the clocks stand where no market has traded since the last block."""
        for book in self._books:
            if book.is_calling:
                self.stood_ms[book.market] += time_ms - before_ms
        self._time_ms = time_ms

    def add(self, parent: Parent) -> None:
        """Let the first slice be due now, and the order end by its market's clock."""
        stood_ms = self.stood_ms[parent.market]
        parent.until_ms -= stood_ms
        begin_ms = self._time_ms - stood_ms
        self._markets.put(parent.market, parent.number, parent.account, begin_ms)

    def work(self) -> Iterator[None]:
        """Place the slices that are due; pauses after each."""
        due = [
            (timetable, clock_ms)
            for market, timetable in self._markets.filled()
            if timetable.is_due(clock_ms := self._time_ms - self.stood_ms[market])
            and not self._books[market].is_calling
        ]
        for timetable, clock_ms in due:
            yield from self._work(timetable, clock_ms, max(1, SLICES_PER_BLOCK_MAX // len(due)))

    def _work(self, timetable: Timetable, clock_ms: int, slices: int) -> Iterator[None]:
        orders = timetable.take(clock_ms, slices)
        for _, (account, number) in zip(self._meter.turns(slices), orders, strict=False):
            parent = parent_of(account, number)
            lots, next_ms = due(parent, clock_ms)
            if lots and parent.finds_offers and parent.has_allowance:
                parent.place(lots)
                yield
            if not parent.is_waiting:
                continue
            if next_ms:
                timetable.put(number, account, next_ms)
            else:
                parent.end("over")

    def due_ms(self) -> int:
        """The block time of the next slice, if no clock stands until then."""
        filled = self._markets.filled()
        return min((one.next_ms + self.stood_ms[market] for market, one in filled), default=NEVER)

    def record(self) -> TwapsRecord:
        return TwapsRecord(list(self.stood_ms), self._markets.record())

    def restore(self, record: TwapsRecord, time_ms: int, accounts: Sequence[Account]) -> None:
        """Remember what a record of the block at `time_ms` says."""
        self._time_ms, self.stood_ms = time_ms, list(record.stood_ms)
        self._markets.restore(record.markets, accounts)


def due(parent: Parent, clock_ms: int) -> tuple[int, int]:
    """The lots to trade at this time, and when the next slice is due, 0 after the last."""
    action = parent.action
    assert isinstance(action, Twap)
    size, slices, span_ms = action.order.size, action.slices, action.span_ms
    begin_ms = parent.until_ms - span_ms
    passed = min((clock_ms - begin_ms) * (slices - 1) // span_ms + 1, slices)
    even = -(-size // slices)
    lots = min(size * passed // slices - parent.filled, CATCH_UP_SLICES_MAX * even)
    if passed == slices:
        return lots, 0
    return lots, begin_ms - (-passed * span_ms // (slices - 1))
