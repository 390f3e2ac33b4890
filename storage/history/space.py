"""The disk space of a history in an SQLite file, and how far back that history reaches."""

from bisect import bisect_left
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Final, NamedTuple

import apsw

from outcry.storage._database import ReaderPool, used_bytes
from outcry.storage._reading import QUERY_MS_MAX
from outcry.storage._steps import Freed
from outcry.storage.faults import IndexDamaged
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.history.pruning import horizon, time_at
from outcry.storage.history.store import History
from outcry.storage.tables import Retention

COMPACTION_STEPS_MAX: Final = 64  # after a slice is pruned; the indexer takes further ones
_RELEASED_PAGES: Final = 32  # by one statement, which waits for the GIL after each of them


class HistoryExtent(NamedTuple):
    """The first heights with all "short" and all "long" rows, and the time of the latter."""

    short: int
    long: int
    time_ms: int

    @classmethod
    def read(cls, index_path: Path) -> "HistoryExtent | None":
        """Read it while the node may run; None without a file. Errors: those of the file."""
        path = Path(f"{index_path}{HISTORY_SUFFIX}")
        if not path.exists():
            return None
        pool = ReaderPool(path, IndexDamaged, 1, QUERY_MS_MAX)
        with closing(pool), pool.reading() as connection:
            if not connection.execute("SELECT 1 FROM sqlite_schema WHERE name = 'times'").get:
                return None
            if not connection.execute("SELECT 1 FROM times LIMIT 1").get:
                return None
            short, long = horizon(connection, "short").height, horizon(connection, "long").height
            return cls(max(1, short), max(1, long), time_at(connection, long))


class HistorySpace:
    """Measures and shrinks the file of `history`, without waiting for its indexer to catch up.

    Errors of every method: those of the history's database.
    """

    def __init__(self, history: History) -> None:
        self._history = history

    def used_bytes(self) -> int:
        """Return the size that the file would have without its free pages."""
        with self._history.file.readers.reading() as connection:
            return used_bytes(connection)

    def first_height(self, retention: Retention) -> int:
        """Return the height from which the history has all rows of this kind."""
        return max(1, self._history.horizon(retention).height)

    def height_at(self, time_ms: int) -> int:
        """Return the first height of this time or later, or one up to a second before it."""
        with self._history.file.readers.reading() as connection:
            heights = range((connection.execute("SELECT max(height) FROM times").get or 0) + 1)
            return bisect_left(heights, time_ms, key=lambda height: time_at(connection, height))

    def compact(self) -> Iterator[Freed]:
        """Delete the index entries of pruned rows."""
        for _ in range(COMPACTION_STEPS_MAX):
            if not self._history.compact():
                break
            yield Freed()

    def release(self) -> Iterator[Freed]:
        """Return the file's free pages to the disk."""
        yield from self._history.in_steps(_vacuum)
        with self._history.writing() as database, database.writer.reading() as connection:
            connection.pragma("wal_checkpoint", "PASSIVE")  # only this truncates the file


def _vacuum(connection: apsw.Connection) -> Iterator[Freed]:
    for _ in range(0, connection.pragma("freelist_count"), _RELEASED_PAGES):
        connection.execute(f"PRAGMA incremental_vacuum({_RELEASED_PAGES})").fetchall()
        yield Freed()
