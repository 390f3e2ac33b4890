"""The history's database in a PostgreSQL server, which several nodes may share.

Writing nodes take turns, and commit once a second. A gateway that only reads waits up to 2 s for
the database to reach its own height, so that a client that was told of a fill finds it. One that is
behind may return rows of blocks that it has not executed. If rows are written again after a
failover, their cursors may change.

Tables are not partitioned: queries go by account or id, so they would have to search every
partition of time. PostgreSQL limits each table to 32 TB.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final, NamedTuple

from outcry.storage._reading import QUERY_MS_MAX, QUERY_READERS
from outcry.storage.faults import HistoryUnusable
from outcry.storage.history._layout import LAYOUT
from outcry.storage.history._runs import DeferredIndex
from outcry.storage.history.database import (
    HISTORY_SUFFIX,
    NO_HEIGHT,
    HistoryDatabase,
    SqliteHistory,
    Transaction,
    Values,
    distinct_ids,
)
from outcry.storage.history.postgresql._copying import COPYING_TABLE, copy_page, fingerprint
from outcry.storage.history.postgresql._dialect import schema
from outcry.storage.history.postgresql._sessions import Session, SessionPool
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.tables import Table

WRITE_MS_MAX: Final = 30_000  # for a statement of the indexer, and for the pause between two
CREATE_MS_MAX: Final = 86_400_000  # for a new index of a large table

_IS_WRITABLE: Final = """SELECT current_setting('transaction_read_only') = 'off' AND coalesce(
    has_table_privilege(to_regclass('progress'), 'UPDATE'),
    has_schema_privilege(current_schema(), 'CREATE'))"""
_DEFINITIONS_TABLE: Final = "CREATE TABLE definitions(name text PRIMARY KEY, sql text NOT NULL)"
_HAS_TABLES: Final = """SELECT FROM pg_tables
    WHERE tablename = 'definitions' AND schemaname = ANY(current_schemas(false))"""


class ServerStatus(NamedTuple):
    """What a node finds in a database. `copying` is the table that a copy from SQLite is at."""

    is_read_only: bool
    network: bytes | None = None
    height: int = NO_HEIGHT
    copying: str = ""


class PostgresHistory(HistoryDatabase):
    """The history of the index at `index_path`, in the database at `url`. It connects when used.

    Errors of all methods: `HistoryUnusable`.
    """

    def __init__(self, index_path: Path, tables: Sequence[Table[Any]], url: DatabaseUrl) -> None:
        super().__init__(tables)
        self._index_path = index_path
        self._url = url
        self._schema = dict(schema(self.declared))
        self._writer = SessionPool(url, 1, WRITE_MS_MAX)
        self._readers = SessionPool(url, QUERY_READERS, QUERY_MS_MAX)

    @contextmanager
    def transaction(self) -> Iterator[Transaction]:
        with self._writer.session() as session:
            session.is_read_only = not session.execute(_IS_WRITABLE)[0][0]
            if not session.has_tables:
                self._establish(session)
            if session.is_read_only:
                yield session
                return
            # This mode excludes other writers, but no reader.
            session.execute("BEGIN; LOCK TABLE definitions IN EXCLUSIVE MODE")
            yield session
            session.execute("COMMIT")

    def select(self, sql: str, values: Values, height: int) -> list[Any]:
        with self._readers.session() as session:
            if session.height < height:
                session.height = self._require_height(session, height)
            return session.execute(sql, values)

    def search(self, index: DeferredIndex, columns: str, where: str, direction: str) -> str:
        return f"""SELECT {columns} FROM {_matching(index, len(index.key))} AND ({where})
            AND position > :after AND position < :before
            ORDER BY {index.table}.position {direction} LIMIT :limit"""

    def by_position(self, index: DeferredIndex) -> str:
        return _matching(index, len(index.key))

    def distinct(self, index: DeferredIndex, prefix: int) -> str:
        return distinct_ids(index.key[prefix], _matching(index, prefix))

    def flush(self, height: int) -> None:
        with self.transaction() as session:
            if not session.is_read_only:
                self._require_height(session, height)
                session.execute("SET LOCAL synchronous_commit = on")
                session.execute("UPDATE progress SET height = height")

    def copy_earlier(self, transaction: Transaction) -> bool:
        begun = {source for (source,) in transaction.execute("SELECT source FROM copying")}
        if Path(f"{self._index_path}{HISTORY_SUFFIX}").exists():
            tables = [name for name, sql in self._schema.items() if sql.startswith("CREATE TABLE")]
            with (
                SqliteHistory(self._index_path, self.declared.tables) as file,
                file.writer.reading() as source,
            ):
                if (own := fingerprint(source)) and begun <= {own}:
                    copy_page(source, transaction, tables)
                    return True
        if begun:
            raise self._unusable("it has an unfinished copy of another history")
        return False

    def status(self) -> ServerStatus:
        """Examine the database without changing it."""
        with self._readers.session() as session:
            is_read_only = not session.execute(_IS_WRITABLE)[0][0]
            if "progress" in self._missing(session):
                return ServerStatus(is_read_only)
            if copying := session.execute("SELECT name FROM copying"):
                return ServerStatus(is_read_only, copying=copying[0][0])
            found = session.execute("SELECT network, height FROM progress")
            return ServerStatus(is_read_only, *next(iter(found), ()))

    def close(self) -> None:
        """End all sessions without waiting for the server."""
        self._readers.close()
        self._writer.close()

    def _establish(self, session: Session) -> None:
        """Create the tables and indexes that the database lacks."""
        if missing := self._missing(session):
            if session.is_read_only:
                raise self._unusable(f"it is read-only, and lacks {len(missing)} tables or indexes")
            session.execute(f"BEGIN; SELECT pg_advisory_xact_lock({LAYOUT.application})")
            missing = self._missing(session)  # another node may have been first
            if "definitions" not in missing:
                session.execute("LOCK TABLE definitions IN EXCLUSIVE MODE")
                session.limit(CREATE_MS_MAX)
            session.execute(";".join(missing.values()))
            session.limit(WRITE_MS_MAX)
            session.execute_rows("INSERT INTO definitions {rows}", list(missing.items()))
            session.execute("COMMIT")
        session.has_tables = True

    def _missing(self, session: Session) -> dict[str, str]:
        """Check the database, and return the CREATE statements that it still needs."""
        if session.execute("SHOW server_encoding") != [("UTF8",)]:
            raise self._unusable("its encoding is not UTF8")
        wanted = {"definitions": _DEFINITIONS_TABLE, "copying": COPYING_TABLE, **self._schema}
        if session.execute(_HAS_TABLES):
            for name, sql in session.execute("SELECT name, sql FROM definitions"):
                if wanted.pop(name, sql) != sql:
                    raise self._unusable(f"another release or program has defined {name}")
        return wanted

    def _require_height(self, session: Transaction, wanted: int) -> int:
        height: int = max(session.execute("SELECT height FROM progress"), default=(NO_HEIGHT,))[0]
        if height < wanted:
            raise self._unusable(f"it is at height {height}, and not yet at {wanted}")
        return height

    def _unusable(self, why: str) -> HistoryUnusable:
        return HistoryUnusable(str(self._url), why)


def _matching(index: DeferredIndex, prefix: int) -> str:
    keys = [f"{value} = :key{number}" for number, value in enumerate(index.key[:prefix])]
    return f"{index.table} WHERE {' AND '.join([f'({index.where})', *keys])}"
