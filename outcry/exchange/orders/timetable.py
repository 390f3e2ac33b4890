"""A schedule of orders, each due at a time of its own, which may change.

    timetable.put(number, account, due_ms)
    for account, number in timetable.take(time_ms, items_max): ...

The caller need not say when one has lost its meaning: `is_wanted` tells. Those
are stepped over when they are due, and forgotten before, when they outnumber the others.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from heapq import heapify, heappop, heappush
from typing import TYPE_CHECKING

from outcry.exchange.due import NEVER
from outcry.primitives.codec import Record, Unsigned

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account

UNWANTED_ITEMS_MAX = 1_024  # remembered beyond as many as are wanted; then forgotten


class TimetableRecord(Record):
    """The stored form of a `Timetable`.

    `items` are numbers in ascending order, each with its time and the index of its account. `queue`
    has (time, number) in ascending order, also those that have lost their meaning: they count among
    those that a block looks at.
    """

    items: list[tuple[Unsigned, int, Unsigned]]
    queue: list[tuple[int, Unsigned]]
    room: Unsigned


def waits(account: Account, number: int) -> bool:
    """The `is_wanted` for orders that wait outside the books."""
    return number in account.waiting


class Timetable:
    """A schedule: numbers with accounts, and a heap of (time, number) with stale
    entries."""

    def __init__(self, is_wanted: Callable[[Account, int], bool]) -> None:
        self._is_wanted = is_wanted
        self._items: dict[int, tuple[int, Account]] = {}
        self._queue: list[tuple[int, int]] = []
        self._room = UNWANTED_ITEMS_MAX

    def __len__(self) -> int:
        """How many times it remembers."""
        return len(self._queue)

    def put(self, number: int, account: Account, due_ms: int) -> None:
        """Let a number be due at another time than before, or for the first time."""
        if len(self._queue) >= self._room:
            self._forget()
        self._items[number] = due_ms, account
        heappush(self._queue, (due_ms, number))

    def drop(self, number: int) -> None:
        """Let a number be due never."""
        self._items.pop(number, None)

    def due_ms(self, number: int) -> int:
        """When a number is due, 0 for never."""
        held = self._items.get(number)
        return 0 if held is None else held[0]

    @property
    def next_ms(self) -> int:
        """When there is something to look at."""
        return self._queue[0][0] if self._queue else NEVER

    def is_due(self, time_ms: int) -> bool:
        """Whether there is anything to look at."""
        return bool(self._queue) and self._queue[0][0] <= time_ms

    def take(self, time_ms: int, items_max: int) -> Iterator[tuple[Account, int]]:
        """Those that are due and wanted, the soonest first; looks at `items_max` at most."""
        for _ in range(items_max):
            if not self.is_due(time_ms):
                return
            due_ms, number = heappop(self._queue)
            if self.due_ms(number) == due_ms:
                _, account = self._items.pop(number)
                if self._is_wanted(account, number):
                    yield account, number

    def _forget(self) -> None:
        """Let go of what has no meaning any more; as rare as the others are many."""
        self._items = {
            number: (due_ms, account)
            for number, (due_ms, account) in self._items.items()
            if self._is_wanted(account, number)
        }
        self._queue = [(due_ms, number) for number, (due_ms, _) in self._items.items()]
        heapify(self._queue)
        self._room = 2 * len(self._queue) + UNWANTED_ITEMS_MAX

    def record(self) -> TimetableRecord:
        items = [(number, due, account.index) for number, (due, account) in self._items.items()]
        return TimetableRecord(sorted(items), sorted(self._queue), self._room)

    def restore(self, record: TimetableRecord, accounts: Sequence[Account]) -> None:
        """Remember what a record says; `accounts` are by index."""
        self._items = {number: (due, accounts[index]) for number, due, index in record.items}
        self._queue, self._room = list(record.queue), record.room


class Timetables:
    """One timetable for each market. A block looks only at those that have anything in them, so
    markets without such orders cost it nothing."""

    def __init__(self) -> None:
        self._tables: list[Timetable] = []
        self._filled: set[int] = set()

    def __getitem__(self, market: int) -> Timetable:
        return self._tables[market]

    def __len__(self) -> int:
        """How many times they remember."""
        return sum(len(self._tables[market]) for market in self._filled)

    def open_market(self, is_wanted: Callable[[Account, int], bool] = waits) -> None:
        """There is one more, behind all others."""
        self._tables.append(Timetable(is_wanted))

    def put(self, market: int, number: int, account: Account, due_ms: int) -> None:
        """`Timetable.put` in a market."""
        self._tables[market].put(number, account, due_ms)
        self._filled.add(market)

    def filled(self) -> list[tuple[int, Timetable]]:
        """The markets in which anything may be due, ascending, each with its timetable."""
        if not self._filled:
            return []
        self._filled = {market for market in self._filled if self._tables[market]}
        return [(market, self._tables[market]) for market in sorted(self._filled)]

    def record(self) -> list[TimetableRecord]:
        return [table.record() for table in self._tables]

    def restore(self, records: Sequence[TimetableRecord], accounts: Sequence[Account]) -> None:
        """Remember what the records of all markets say; `accounts` are by index."""
        for table, record in zip(self._tables, records, strict=True):
            table.restore(record, accounts)
        self._filled = {market for market, table in enumerate(self._tables) if table}
