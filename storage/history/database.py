"""The history's database: an SQLite file beside the index."""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import apsw

from outcry.primitives.runtime.closing import Closing
from outcry.storage._database import FILE_BYTES_MAX, ReaderPool, Readers, Writer, WriterReads
from outcry.storage._reading import QUERY_MS_MAX, QUERY_READERS
from outcry.storage._versions import establish
from outcry.storage.faults import IndexDamaged
from outcry.storage.history._declared import DeclaredTables
from outcry.storage.history._layout import DEFERRED, LAYOUT
from outcry.storage.history._runs import DeferredIndex, Runs
from outcry.storage.medium import FILES, Medium
from outcry.storage.tables import Table

HISTORY_SUFFIX: Final = "-history"  # of the file, after the name of the index
CACHE_KB: Final = 16_384  # of pages that the writer keeps in memory
NEW_RUNS_MAX: Final = (
    16  # of one index in the transaction of new rows; the rest waits for `compact`
)


class HistoryDatabase(Closing):
    """The history of the index at `index_path`, which is created if there is none.

    Errors: `IndexDamaged`, `SchemaMismatch`, `TableMismatch`, `DiskFull`, `StorageUnusable`.
    """

    def __init__(
        self, index_path: Path, tables: Sequence[Table[Any]], medium: Medium = FILES
    ) -> None:
        path, alone = Path(f"{index_path}{HISTORY_SUFFIX}"), not medium.has_shared_memory
        self.declared = DeclaredTables(tables)
        self._runs = {index: Runs(index) for index in (*DEFERRED, *self.declared.deferred)}
        schema = {name: sql for runs in self._runs.values() for name, sql in runs.schema()}
        layout = replace(LAYOUT, declared=self.declared.schema | schema)
        with ExitStack() as undo:
            self.writer = Writer(path, IndexDamaged, FILE_BYTES_MAX, alone=alone, medium=medium)
            undo.callback(self.writer.abandon)
            establish(self.writer, layout, witness=lambda: None)
            with self.writer.reading() as connection:
                connection.pragma("cache_size", -CACHE_KB)
                connection.pragma("temp_store", "MEMORY")  # for the undo logs of bulk statements
            self.readers: Readers = (
                WriterReads(self.writer)
                if alone
                else ReaderPool(path, IndexDamaged, QUERY_READERS, QUERY_MS_MAX)
            )
            undo.pop_all()

    def runs(self, index: DeferredIndex) -> Runs:
        """Return the SQL for a deferred index."""
        return self._runs[index]

    def runs_of(self, table: str) -> Iterator[Runs]:
        """Yield the deferred indexes of a table."""
        return (runs for index, runs in self._runs.items() if index.table == table)

    def index_new_rows(self, connection: apsw.Connection) -> None:
        """Add runs to the deferred indexes, in the transaction that has inserted rows."""
        for runs in self._runs.values():
            for _ in range(NEW_RUNS_MAX):
                if not runs.extend(connection):
                    break

    def compact(self) -> bool:
        """Merge runs or delete dropped ones for a moment; False if there is nothing to do."""
        with self.writer.transaction(is_flushed=False) as connection:
            return any(runs.compact(connection) for runs in self._runs.values())

    def close(self) -> None:
        """Close the file after the reads that still run."""
        try:
            self.readers.close()
        finally:
            self.writer.close()
