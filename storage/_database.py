"""One SQLite file: a durable writer, readers that never block it, faults with names.

`synchronous=FULL` in WAL mode: COMMIT returns after the log has been flushed. After a failed
flush the pages in memory and on disk may differ, so such a writer refuses to go on.
"""

import queue
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from threading import RLock
from typing import Protocol

import apsw

from outcry.primitives.faults import LocalFault
from outcry.storage.faults import (
    DiskFull,
    IndexContradiction,
    QueriesBusy,
    QueryTooSlow,
    StorageUnusable,
)
from outcry.storage.medium import FILES, Medium

BUSY_MS_MAX = 5_000  # waiting for a lock of this file longer: StorageUnusable
LOG_KEPT_BYTES_MAX = 16_777_216  # a longer write-ahead log is written back into the file
READER_WAIT_MS_MAX = 2_000  # waiting for a free reader longer: QueriesBusy
PAGE_BYTES = 4_096  # the default of SQLite
FILE_PAGES_MAX = 2**32 - 2  # the most that SQLite can address
FILE_BYTES_MAX = FILE_PAGES_MAX * PAGE_BYTES
SQLITE_SUFFIXES = ("-wal", "-shm", "")  # of the files of a database
_DEADLINE_STEPS = 2_000  # instructions between two looks at the clock

Damaged = Callable[[Path, str], LocalFault]


@contextmanager
def named_faults(path: Path, damaged: Damaged) -> Iterator[None]:
    """Turn what SQLite raises into faults that say what to do."""
    try:
        yield
    except apsw.FullError:
        raise DiskFull(path) from None
    except (apsw.CorruptError, apsw.NotADBError, apsw.FormatError) as error:
        raise damaged(path, str(error)) from error
    except apsw.ConstraintError as error:
        raise IndexContradiction(str(error)) from error
    except (
        apsw.IOError,
        apsw.CantOpenError,
        apsw.ReadOnlyError,
        apsw.PermissionsError,
        apsw.BusyError,
        apsw.LockedError,
        apsw.ConnectionClosedError,
        apsw.ProtocolError,
        apsw.NoMemError,
    ) as error:
        raise StorageUnusable(path, str(error) or type(error).__name__) from error


def keep_log(connection: apsw.Connection, path: Path) -> None:
    """Let a connection close without writing back the log that a killed process has left."""
    with suppress(OSError):
        if Path(f"{path}-wal").stat().st_size:
            connection.config(apsw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1)


def used_bytes(connection: apsw.Connection) -> int:
    """Return the size that a file would have without its free pages."""
    select = """SELECT (page_count - freelist_count) * page_size
        FROM pragma_page_count, pragma_freelist_count, pragma_page_size"""
    return int(connection.execute(select).get)


@dataclass(frozen=True, slots=True)
class CommitTimes:
    """How long it took to write transactions to disk since the file was opened.

    commits    transactions since the file was opened
    ms_max     how long the slowest one took
    ms_mean    how long one took on average
    """

    commits: int
    ms_max: float
    ms_mean: float


class Writer:
    """The one connection that writes. Threads take turns; a transaction is durable or absent."""

    def __init__(
        self,
        path: Path,
        damaged: Damaged,
        bytes_max: int,
        *,
        alone: bool,
        medium: Medium = FILES,
        is_shrinkable: bool = False,
        page_bytes: int = PAGE_BYTES,
        log_bytes: int | None = None,
    ) -> None:
        """Open or create `path`; `alone` keeps every other connection out of the file.

        A new file that `is_shrinkable` can return its free pages with `PRAGMA incremental_vacuum`.
        An existing file keeps the `page_bytes` with which it was created. The write-ahead log is
        written back when it has `log_bytes`, and at `LOG_KEPT_BYTES_MAX` at the latest.
        """
        self.path = path
        self.damaged = damaged
        self._lock = RLock()
        self._broken: LocalFault | None = None
        self._is_flushing = True
        self._commits = 0
        self._ms_max = 0.0
        self._ms_sum = 0.0
        created = not medium.exists(path)
        with named_faults(path, damaged):
            self._connection = medium.connect(path)
            try:
                self._configure(bytes_max, page_bytes, alone=alone, is_shrinkable=is_shrinkable)
                self._limit_log(min(log_bytes or LOG_KEPT_BYTES_MAX, LOG_KEPT_BYTES_MAX))
                if created:
                    medium.sync_directory(path.parent)
            except BaseException:
                self.abandon()
                raise

    def _configure(
        self, bytes_max: int, page_bytes: int, *, alone: bool, is_shrinkable: bool
    ) -> None:
        connection = self._connection
        connection.set_busy_timeout(BUSY_MS_MAX)
        if alone:
            connection.pragma("locking_mode", "EXCLUSIVE")
        if not connection.pragma("page_count"):
            connection.pragma("page_size", page_bytes)
            if is_shrinkable:
                connection.pragma("auto_vacuum", "INCREMENTAL")
        page_bytes = connection.pragma("page_size")
        connection.pragma("journal_mode", "WAL")
        connection.pragma("synchronous", "FULL")
        connection.pragma("cell_size_check", "ON")
        connection.pragma("max_page_count", min(max(1, bytes_max // page_bytes), FILE_PAGES_MAX))

    def _limit_log(self, log_bytes: int) -> None:
        connection = self._connection
        connection.pragma("journal_size_limit", LOG_KEPT_BYTES_MAX)
        connection.wal_autocheckpoint(log_bytes // connection.pragma("page_size"))

    @contextmanager
    def transaction(self, *, is_flushed: bool = True) -> Iterator[apsw.Connection]:
        """A durable transaction; an exception inside leaves nothing of it.

        Unless it `is_flushed`, it does not wait for the disk: if the machine loses power before a
        later one was durable, it is absent.
        """
        with self._lock:
            if self._broken is not None:
                raise self._broken
            try:
                with named_faults(self.path, self.damaged):
                    self._flush_from_now_on(is_flushed)
                    self._connection.execute("BEGIN IMMEDIATE")
                    try:
                        yield self._connection
                        self._commit()
                    except BaseException:
                        if self._connection.in_transaction:
                            self._connection.execute("ROLLBACK")
                        raise
            except StorageUnusable as fault:
                if not isinstance(fault.__cause__, apsw.BusyError):  # then no write has failed
                    self._broken = fault
                raise

    @property
    def is_broken(self) -> bool:
        """Whether a write has failed, so that the file has to be opened again."""
        return self._broken is not None

    def _flush_from_now_on(self, is_flushing: bool) -> None:
        if is_flushing != self._is_flushing:
            self._connection.pragma("synchronous", "FULL" if is_flushing else "NORMAL")
            self._is_flushing = is_flushing

    def _commit(self) -> None:
        begun = time.perf_counter()
        self._connection.execute("COMMIT")
        spent = (time.perf_counter() - begun) * 1_000
        self._commits += 1
        self._ms_sum += spent
        self._ms_max = max(self._ms_max, spent)

    @contextmanager
    def reading(self) -> Iterator[apsw.Connection]:
        """Read through the writer's own connection, in turn with its transactions."""
        with self._lock, named_faults(self.path, self.damaged):
            yield self._connection

    def check(self) -> None:
        """Read the whole file.

        Errors: the file's damage fault, with the first thing that is wrong.
        """
        with self.reading() as connection:
            verdict = connection.execute("PRAGMA integrity_check(1)").get
        if verdict != "ok":
            raise self.damaged(self.path, str(verdict))

    def shrink(self) -> None:
        """Give the file's free pages back to the disk, which needs room for a copy of the rest."""
        with self.reading() as connection:
            connection.pragma("temp_store", "FILE")  # the copy may not fit into memory
            try:
                connection.execute("VACUUM")
            finally:
                connection.pragma("temp_store", "MEMORY")
            connection.pragma("wal_checkpoint", "TRUNCATE")

    def times(self) -> CommitTimes:
        """Durable commits since the file was opened."""
        with self._lock:
            mean = self._ms_sum / self._commits if self._commits else 0.0
            return CommitTimes(self._commits, self._ms_max, mean)

    def abandon(self) -> None:
        """Close the file after a fault of its own; that it then fails again says nothing new."""
        with suppress(apsw.Error):
            self.close()

    def close(self) -> None:
        """Close the file; the log is written back when this was the last connection."""
        with self._lock:
            self._connection.close()


class Readers(Protocol):
    """The interface of a source of read connections."""

    def reading(self) -> AbstractContextManager[apsw.Connection]:
        """A connection for one query. Errors: `QueriesBusy`, `QueryTooSlow`."""

    def close(self) -> None:
        """No reads after this one."""


class WriterReads:
    """Reads in turn with the writes, where a file takes only one connection."""

    def __init__(self, writer: Writer) -> None:
        self._writer = writer

    def reading(self) -> AbstractContextManager[apsw.Connection]:
        """The writer's own connection."""
        return self._writer.reading()

    def close(self) -> None:
        """Nothing: the writer closes its connection."""


class ReaderPool:
    """Read-only connections for concurrent threads, each query under a deadline."""

    def __init__(self, path: Path, damaged: Damaged, readers: int, query_ms_max: int) -> None:
        self._path = path
        self._damaged = damaged
        self._readers = readers
        self._query_ms_max = query_ms_max
        self._idle: queue.LifoQueue[apsw.Connection] = queue.LifoQueue()
        for _ in range(readers):
            with named_faults(path, damaged):
                connection = apsw.Connection(str(path))
                connection.set_busy_timeout(BUSY_MS_MAX)
                connection.pragma("query_only", "ON")
            self._idle.put(connection)

    @contextmanager
    def reading(self) -> Iterator[apsw.Connection]:
        """A connection for one query.

        Errors: `QueriesBusy` when none becomes free, `QueryTooSlow` past the deadline.
        """
        connection = self._take()
        deadline = time.monotonic() + self._query_ms_max / 1_000
        try:
            with named_faults(self._path, self._damaged):
                connection.set_progress_handler(
                    lambda: time.monotonic() > deadline, _DEADLINE_STEPS
                )
                yield connection
        except apsw.InterruptError:
            raise QueryTooSlow(self._query_ms_max) from None
        finally:
            self._idle.put(connection)

    def _take(self) -> apsw.Connection:
        try:
            return self._idle.get(timeout=READER_WAIT_MS_MAX / 1_000)
        except queue.Empty:
            raise QueriesBusy(READER_WAIT_MS_MAX) from None

    def keep_log(self) -> None:
        """See `keep_log`. Call this before any query."""
        for connection in self._idle.queue:
            keep_log(connection, self._path)

    def close(self) -> None:
        """Close all; a query that is still running ends first. Later reads: StorageUnusable."""
        connections = [self._take() for _ in range(self._readers)]
        for connection in connections:
            connection.close()
            self._idle.put(connection)
