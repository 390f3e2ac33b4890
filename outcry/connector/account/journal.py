"""The database with the account's recent orders, and with the events that bots have yet to get.

It always shows the state after one block. Commits do not wait for the disk: after a power failure
it shows an earlier block, and the rest is read from a node again.
"""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import msgspec

from outcry.connector.account.database import Database
from outcry.connector.account.orders import Order

RETRY_MS = 86_400_000  # an order keeps its client id for so long after its end
TRADED_KEPT_MS = 30 * RETRY_MS  # an order with fills is kept for so long; then a node is asked
PRUNED_ORDERS_MAX = 1_000  # with one block, beyond as many as it adds

_VERSION = 1
_SCHEMA = """
PRAGMA synchronous = NORMAL;
PRAGMA foreign_keys = ON;
CREATE TABLE IF NOT EXISTS block (id INTEGER PRIMARY KEY, height, time_ms);
CREATE TABLE IF NOT EXISTS orders (
    number INTEGER PRIMARY KEY, market, client_id, kept_until_ms, record
);
CREATE INDEX IF NOT EXISTS orders_by_client_id ON orders (client_id, market);
CREATE INDEX IF NOT EXISTS orders_by_age ON orders (kept_until_ms);
CREATE TABLE IF NOT EXISTS aliases (
    number INTEGER PRIMARY KEY, origin INTEGER REFERENCES orders ON DELETE CASCADE
);
CREATE INDEX IF NOT EXISTS aliases_by_origin ON aliases (origin);
CREATE TABLE IF NOT EXISTS events (feed, number, body, PRIMARY KEY (feed, number));
CREATE TABLE IF NOT EXISTS cursors (id INTEGER PRIMARY KEY AUTOINCREMENT, feed, received);
"""
_SAVE = """
INSERT INTO orders VALUES (?, ?, ?, ?, ?)
ON CONFLICT DO UPDATE SET kept_until_ms = excluded.kept_until_ms, record = excluded.record
"""
_PRUNE = """
DELETE FROM orders WHERE number IN (SELECT number FROM orders WHERE kept_until_ms < ? LIMIT ?)
"""


class Journal(Database):
    """The journal of one account. Errors of all methods: `ConnectorJournalUnusable`."""

    def __init__(self, path: Path) -> None:
        super().__init__(path, _SCHEMA, _VERSION)

    def flush(self) -> None:
        """Wait until all commits are on the disk."""
        self.run("PRAGMA wal_checkpoint")

    def block(self) -> tuple[int, int]:
        """Return the height and the time of the last block; both are 0 in a new journal."""
        rows = self.run("SELECT height, time_ms FROM block")
        return rows[0] if rows else (0, 0)

    @contextmanager
    def advancing(self, height: int, time_ms: int) -> Iterator[None]:
        """Commit all that leads to a block together. After an error, close the journal."""
        with self.transaction():
            self.run("REPLACE INTO block VALUES (0, ?, ?)", height, time_ms)
            yield

    def save(self, orders: list[Order], aliases: dict[int, int], time_ms: int) -> None:
        """Store orders and their further numbers, and delete some that are too old."""
        self.run(_PRUNE, time_ms, len(orders) + PRUNED_ORDERS_MAX)
        for order in orders:
            kept_ms = TRADED_KEPT_MS if order.filled else RETRY_MS
            until_ms = order.updated_ms + kept_ms if order.end else None
            record = msgspec.json.encode(order)
            self.run(_SAVE, order.number, order.market, order.client_id, until_ms, record)
        for alias in aliases.items():
            self.run("REPLACE INTO aliases VALUES (?, ?)", *alias)

    def origin(self, number: int) -> int | None:
        """Return the first number of the order that has `number` as a further one."""
        rows = self.run("SELECT origin FROM aliases WHERE number = ?", number)
        return rows[0][0] if rows else None

    def open_orders(self) -> list[Order]:
        return self._orders("kept_until_ms IS NULL ORDER BY number")

    def by_number(self, number: int) -> Order | None:
        return next(iter(self._orders("number = ?", number)), None)

    def by_client_id(self, client_id: str, markets: Iterable[str]) -> Order | None:
        """Return the newest order with this client id in any of these markets."""
        newest = "client_id = ? AND market = ? ORDER BY number DESC LIMIT 1"
        found = [order for market in markets for order in self._orders(newest, client_id, market)]
        return max(found, key=lambda order: order.number, default=None)

    def _orders(self, condition: str, *values: Any) -> list[Order]:
        return self.orders(f"SELECT record FROM orders WHERE {condition}", *values)
