"""All orders and payments of an account that a wallet has signed. Each is on disk before that."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Final, NamedTuple

import apsw

from outcry.client.store import RecordStore
from outcry.features.states.holder.faults import StateFolderUnusable
from outcry.features.states.types.slots import StateOrder

BUSY_S_MAX: Final = 60  # while another command of the wallet prepares an order; longer: E874

_OPENING: Final = """
PRAGMA synchronous = EXTRA;
BEGIN IMMEDIATE;
CREATE TABLE IF NOT EXISTS signed (
    account, rank, head, terms, intent, is_taken, PRIMARY KEY (account, rank)
);
CREATE INDEX IF NOT EXISTS by_intent ON signed (account, intent, rank);
"""


class JournalRow(NamedTuple):
    """An order, and whether the operator or the contract has said that it has taken it."""

    order: StateOrder
    is_taken: bool


class SigningJournal:
    """One account's rows. An `intent` is a text that is the same if a request is repeated."""

    def __init__(self, database: apsw.Connection, account: int) -> None:
        self._run, self._account = database.execute, account

    def newest(self, intent: str | None = None) -> Iterator[JournalRow]:
        """The rows of an intent, or all, the newest first."""
        rows = self._run(
            "SELECT head, terms, is_taken FROM signed WHERE account = :account "
            f"{'AND intent = :intent' if intent else ''} ORDER BY rank DESC",
            {"account": self._account, "intent": intent},
        )
        for head, terms, is_taken in rows:
            yield JournalRow(StateOrder.of(int(head, 16), int(terms, 16)), bool(is_taken))

    def add(self, order: StateOrder, intent: str) -> None:
        """Note an order. Errors: ValueError if a field does not fit."""
        row = self._account, order.rank, hex(order.head), hex(order.terms), intent
        self._run("INSERT INTO signed VALUES (?, ?, ?, ?, ?, 0)", row)

    def set_taken(self, order: StateOrder) -> None:
        """Note that an order was taken."""
        name = self._account, order.rank
        self._run("UPDATE signed SET is_taken = 1 WHERE account = ? AND rank = ?", name)


@contextmanager
def open_journal(path: Path, account: int) -> Iterator[SigningJournal]:
    """One transaction, for which other processes wait. Errors: `StateFolderUnusable`."""
    RecordStore.of_files(path.parent, StateFolderUnusable).prepared_path(path.name)
    try:
        with closing(apsw.Connection(str(path))) as database:  # closing rolls back
            database.set_busy_timeout(BUSY_S_MAX * 1_000)
            database.execute(_OPENING)
            yield SigningJournal(database, account)
            database.execute("COMMIT")
    except apsw.Error as error:
        raise StateFolderUnusable(f"cannot use {path}: {error}") from None
