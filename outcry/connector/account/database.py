"""An SQLite file that belongs to one running connector."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import apsw
import msgspec

from outcry.connector.account.orders import Order
from outcry.connector.faults import ConnectorJournalUnusable
from outcry.primitives.formats import WRITTEN_LATER

_decode = msgspec.json.Decoder(Order).decode


class Database:
    """A file with this `schema`. Errors of all methods: `ConnectorJournalUnusable`."""

    def __init__(self, path: Path, schema: str, version: int) -> None:
        self.path = path
        try:
            self._database = apsw.Connection(str(path))
        except apsw.Error as error:
            raise ConnectorJournalUnusable(f"cannot open {path}: {error}") from None
        # Otherwise SQLite plans a query again whenever its values change.
        self._database.config(apsw.SQLITE_DBCONFIG_ENABLE_QPSG, 1)
        self.run("PRAGMA locking_mode = EXCLUSIVE")  # saves the system calls of each read
        if self.run("PRAGMA user_version")[0][0] > version:
            raise ConnectorJournalUnusable(f"{path} {WRITTEN_LATER}")
        self.run(f"PRAGMA journal_mode = WAL; {schema} PRAGMA user_version = {version};")

    def close(self) -> None:
        self._database.close()

    def run(self, statement: str, *values: Any) -> list[Any]:
        """Execute SQL, and return its rows."""
        try:
            return self._database.execute(statement, values).fetchall()
        except apsw.Error as error:
            raise ConnectorJournalUnusable(f"cannot use {self.path}: {error}") from None

    def orders(self, query: str, *values: Any) -> list[Order]:
        """Execute a query for one column of encoded orders."""
        try:
            return [_decode(record) for (record,) in self.run(query, *values)]
        except msgspec.DecodeError as error:
            raise ConnectorJournalUnusable(f"{self.path} is damaged: {error}") from None

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Commit the body's statements together, or none."""
        self.run("BEGIN")
        try:
            yield
            self.run("COMMIT")
        finally:
            if self._database.in_transaction:
                self.run("ROLLBACK")
