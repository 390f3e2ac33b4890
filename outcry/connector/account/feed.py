"""The events of a user data stream, which wait in the journal until a bot has received them.

Each subscription has a *cursor*. If its connection is lost, or the connector restarts, the next
subscription takes that cursor over. An event counts as received once the bot has answered a later
ping, so a lost connection can repeat the last events but never skips one.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import msgspec
import trio

from outcry.connector.account.journal import Journal
from outcry.connector.account.signal import Signal

RESUMABLE_S_MAX = 3_600.0  # of the connector's running time; then a lost cursor is forgotten
KEPT_EVENTS_MAX = 1_000_000  # a bot that is further behind loses the oldest ones
BATCH_EVENTS_MAX = 256  # sent before one ping
PRUNE_EVERY_EVENTS = 1_024


@dataclass(eq=False)
class Cursor:
    """The last event that a subscriber has `received`, and when its connection was lost."""

    id: int
    received: int
    lost_s: float | None


class Feed:
    """The user data stream of spot or of futures."""

    def __init__(self, journal: Journal, name: str) -> None:
        self._journal = journal
        self._name = name
        self._published = Signal()
        rows = journal.run("SELECT id, received FROM cursors WHERE feed = ?", name)
        self._cursors = [Cursor(number, received, trio.current_time()) for number, received in rows]
        [(newest,)] = journal.run("SELECT max(number) FROM events WHERE feed = ?", name)
        self._last: int = max([newest or 0, *(cursor.received for cursor in self._cursors)])

    @property
    def is_wanted(self) -> bool:
        """Whether a bot is subscribed, or may come back."""
        return bool(self._cursors)

    def publish(self, event: object) -> None:
        self._last += 1
        body = msgspec.json.encode(event)
        self._journal.run("INSERT INTO events VALUES (?, ?, ?)", self._name, self._last, body)
        self._published.notify()
        if self._last % PRUNE_EVERY_EVENTS == 0:
            self._prune()

    @contextmanager
    def subscribe(self) -> Iterator[Cursor]:
        """Begin with the first event that any subscriber lacks: bots cannot be told apart."""
        first = self._prune()
        if lost := [cursor for cursor in self._cursors if cursor.lost_s is not None]:
            for cursor in lost:
                self.acknowledge(cursor, first)
            cursor = max(lost, key=lambda one: one.lost_s or 0)
        else:
            added = "INSERT INTO cursors VALUES (NULL, ?, ?) RETURNING id"
            cursor = Cursor(self._journal.run(added, self._name, first)[0][0], first, None)
            self._cursors.append(cursor)
        cursor.lost_s = None
        try:
            yield cursor
        finally:
            cursor.lost_s = trio.current_time()

    async def read(self, after: int) -> list[tuple[int, bytes]]:
        """Wait for the events that follow the number `after`, and return some with theirs."""
        await self._published.until(lambda: self._last > after)
        query = "SELECT number, body FROM events WHERE feed = ? AND number > ? ORDER BY 1 LIMIT ?"
        return self._journal.run(query, self._name, after, BATCH_EVENTS_MAX)

    def acknowledge(self, cursor: Cursor, number: int) -> None:
        cursor.received = number
        self._journal.run("UPDATE cursors SET received = ? WHERE id = ?", number, cursor.id)

    def dismiss(self) -> None:
        """Forget the lost cursors that have missed nothing: a bot has said that it leaves."""
        for cursor in list(self._cursors):
            if cursor.lost_s is not None and cursor.received == self._last:
                self.forget(cursor)

    def forget(self, cursor: Cursor) -> None:
        self._cursors.remove(cursor)
        self._journal.run("DELETE FROM cursors WHERE id = ?", cursor.id)

    def _prune(self) -> int:
        """Delete the events that nobody waits for, and return the number of the last one."""
        for cursor in list(self._cursors):
            if cursor.lost_s is not None and cursor.lost_s + RESUMABLE_S_MAX < trio.current_time():
                self.forget(cursor)
        received = min((cursor.received for cursor in self._cursors), default=self._last)
        last = max(received, self._last - KEPT_EVENTS_MAX)
        self._journal.run("DELETE FROM events WHERE feed = ? AND number <= ?", self._name, last)
        return last
