"""The index: blocks, what they did, and what traders ask about, in one SQLite database.

    index = Index.open(path, network)
    index.record_block(ChainRecord(BlockRow(height, cid, batch, time_ms, root), blocks=...))
    index.trades(market, limit=100)

A committed block is recorded whole: after any crash the newest recorded height is there with all
its rows, and nothing of the next one is. If the machine loses power, the blocks of about the last
second are absent: the node executes them again, from its journal or its peers. The index is a copy
of what blocks say; who loses it builds it again from peers.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, Self

from outcry.primitives.runtime.locking import Lock
from outcry.storage._carrying import carry_over
from outcry.storage._database import (
    LOG_KEPT_BYTES_MAX,
    PAGE_BYTES,
    CommitTimes,
    Readers,
    Writer,
    WriterReads,
)
from outcry.storage._holds import PINNED_BYTES_MAX
from outcry.storage._layout import LAYOUT, PRUNABLE
from outcry.storage._steps import Freed, in_steps
from outcry.storage._versions import Progress, establish, silent, version_of
from outcry.storage.blockstore import SqliteBlockstore, release_block, verify_blocks, write_blocks
from outcry.storage.changes import Changes
from outcry.storage.faults import IndexContradiction, IndexDamaged, IndexInUse, IndexMismatch
from outcry.storage.history._declared import DeclaredTables
from outcry.storage.history._pruning import prune
from outcry.storage.history._recording import unrecorded, write_records
from outcry.storage.medium import FILES, Medium
from outcry.storage.pins import Pins
from outcry.storage.rows import BlockRow, ChainRecord, ChatRow
from outcry.storage.tables import Table
from outcry.storage.view import IndexView, open_readers

INDEX_BYTES_MAX: Final = (2**32 - 2) * PAGE_BYTES  # the most that SQLite can address
UNFLUSHED_MS_MAX: Final = 1_000  # of block time that a loss of power may take away, and
UNFLUSHED_BLOCKS_MAX: Final = 32  # so many blocks; validators have their envelopes for longer
PENDING_BYTES_MAX: Final = LOG_KEPT_BYTES_MAX  # of new pages wait in the log before the file grows
CACHE_KB: Final = 16_384  # of pages that the writer keeps in memory


class Index(IndexView):
    """The database of one node: one writer at a time, readers that never wait for it."""

    def __init__(
        self,
        writer: Writer,
        lock: Lock,
        readers: Readers,
        block_readers: Readers,
        pinned_bytes_max: int,
        declared: DeclaredTables,
    ) -> None:
        """Use `Index.open`."""
        super().__init__(readers, block_readers, pinned_bytes_max)
        self.path = writer.path
        self._writer = writer
        self._lock = lock
        self._declared = declared
        self._flushed: BlockRow | None = None
        self.blocks: SqliteBlockstore = SqliteBlockstore(writer, block_readers, pinned_bytes_max)
        self.pins: Pins = Pins(writer, block_readers, pinned_bytes_max)
        self.changes = Changes(writer, block_readers)

    @classmethod
    def open(
        cls,
        path: Path,
        network: bytes,
        *,
        tables: Sequence[Table[Any]] = (),
        bytes_max: int = INDEX_BYTES_MAX,
        pinned_bytes_max: int = PINNED_BYTES_MAX,
        medium: Medium = FILES,
        progress: Progress = silent,
    ) -> Self:
        """The index of `network` at `path`, made when there is none.

        One of an older release is brought up to date, which `progress` hears of. It also gets
        those of the features' `tables` that it lacks. Stored tables that are not among them stay
        as they are.
        Errors: `IndexInUse`, `IndexMismatch`, `IndexDamaged`, `SchemaMismatch`,
            `SchemaUnreleased`, `MigrationRefused`, `TableMismatch`, `DiskFull`, `StorageUnusable`.
        """
        declared = DeclaredTables(tables)
        layout = replace(LAYOUT, declared={**LAYOUT.declared, **declared.schema})
        lock = medium.lock(path, IndexInUse)
        writer: Writer | None = None
        try:
            alone = not medium.has_shared_memory
            writer = Writer(path, IndexDamaged, bytes_max, alone=alone, medium=medium)
            establish(writer, layout, lambda: _newest(writer, network), progress)
            _bind_network(writer, network)
            with writer.reading() as connection:
                connection.pragma("cache_size", -CACHE_KB)
                connection.pragma("temp_store", "MEMORY")  # for the undo logs of bulk statements
            readers: Readers
            block_readers: Readers
            if alone:
                readers = block_readers = WriterReads(writer)
            else:
                readers, block_readers = open_readers(path)
        except BaseException:
            if writer is not None:
                writer.abandon()
            lock.release()
            raise
        return cls(writer, lock, readers, block_readers, pinned_bytes_max, declared)

    @classmethod
    def open_for_pruning(cls, path: Path, network: bytes, tables: Sequence[Table[Any]]) -> Self:
        """Open an index in the way that needs the least disk space, only to remove data from it.

        The file is migrated only if pruning requires that. No other process can read it meanwhile,
        and its log holds one transaction at a time.
        Errors: those of `open`.
        """
        with ExitStack() as undo:
            lock = FILES.lock(path, IndexInUse)
            undo.callback(lock.release)
            writer = Writer(path, IndexDamaged, INDEX_BYTES_MAX, alone=True)
            undo.callback(writer.abandon)
            with writer.reading() as connection:
                if (version_of(connection, path, LAYOUT, IndexDamaged) or 0) < PRUNABLE:
                    establish(writer, LAYOUT, lambda: _newest(writer, network))
                connection.pragma("cache_size", -CACHE_KB)
                connection.wal_checkpoint()
                connection.wal_autocheckpoint(1)
                stored = [table for table in tables if connection.table_exists("main", table.name)]
            _bind_network(writer, network)
            undo.pop_all()
        readers = WriterReads(writer)
        return cls(writer, lock, readers, readers, PINNED_BYTES_MAX, DeclaredTables(stored))

    def record_block(self, record: ChainRecord) -> bool:
        """Keep a committed block and all that it did, durably; False if it was there already.

        Heights follow each other without a gap; the first one may be any.
        Errors: `IndexContradiction`, `BlockMismatch`, `BlockOversized`, `DiskFull`,
            `StorageUnusable`: nothing of it is kept.
        """
        verify_blocks(record.blocks)
        with self._writer.transaction() as connection:
            if not unrecorded(connection, [record]):
                return False
            write_records(connection, [record], self._declared)
        self._flushed = record.block
        return True

    def record_executed(self, records: Sequence[ChainRecord]) -> None:
        """Keep blocks that this node has just executed, in one transaction.

        As `record_block`, but it waits for the disk only if a loss of power would take away more
        than the newest blocks with their orders: see `UNFLUSHED_MS_MAX`. Their CIDs are believed.
        Errors: `IndexContradiction`, `DiskFull`, `StorageUnusable`: nothing of them is kept.
        """
        is_flushed = self._has_to_last(records)
        with self._writer.transaction(is_flushed=is_flushed) as connection:
            write_records(connection, unrecorded(connection, records), self._declared)
        if is_flushed:
            self._flushed = records[-1].block

    def _has_to_last(self, records: Sequence[ChainRecord]) -> bool:
        """Whether somebody builds on these for good, or much was not flushed before."""
        flushed, newest = self._flushed, records[-1].block
        return (
            flushed is None
            or newest.time_ms - flushed.time_ms >= UNFLUSHED_MS_MAX
            or newest.height - flushed.height >= UNFLUSHED_BLOCKS_MAX
            or any(record.rollups or record.marks for record in records)
        )

    def sign_rollup(self, number: int, absent: int, signature: bytes) -> None:
        """Keep the signature of a rollup block by all its signers but the `absent` ones, a mask.

        Errors: `IndexContradiction` when there is no such rollup block.
        """
        self._change_rollup(
            "UPDATE rollups SET absent = ?2, signature = ?3 WHERE number = ?1",
            number,
            absent,
            signature,
        )

    def post_rollup(self, number: int, transaction: bytes) -> None:
        """Keep the EVM transaction that carried a rollup block.

        Errors: `IndexContradiction` when there is no such rollup block.
        """
        self._change_rollup("UPDATE rollups SET tx = ?2 WHERE number = ?1", number, transaction)

    def settle_rollups(self, last: int) -> None:
        """Forget the changes of rollup blocks up to number `last`: the chain has them for good."""
        with self._writer.transaction() as connection:
            connection.execute("DELETE FROM unsettled WHERE number <= ?", (last,))

    def record_chat(
        self,
        rows: Sequence[ChatRow],
        blocks: Sequence[tuple[bytes, bytes]] = (),
        shown: Iterable[bytes] = (),
        dropped: Sequence[bytes] = (),
    ) -> None:
        """Keep new messages with their blocks, show waiting ones, and forget dropped ones.

        All or nothing, and durable with the next block of the chain: other nodes have what a loss
        of power takes away. A dropped message's block is deleted too, unless it is pinned.
        Errors: `BlockMismatch`, `BlockOversized`, `DiskFull`, `StorageUnusable`.
        """
        verify_blocks(blocks)
        with self._writer.transaction(is_flushed=False) as connection:
            write_blocks(connection, blocks)
            connection.executemany(
                "INSERT OR IGNORE INTO chat(room, cid, shown, entry) VALUES(?, ?, ?, ?)", rows
            )
            connection.executemany(
                "UPDATE chat SET shown = 1 WHERE cid = ?", ((cid,) for cid in shown)
            )
            connection.executemany("DELETE FROM chat WHERE cid = ?", ((cid,) for cid in dropped))
            for cid in dropped:
                release_block(connection, cid)

    def record_marks(self, marks: Sequence[tuple[str, bytes]]) -> None:
        """Keep (name, value) pairs durably, outside of any block."""
        with self._writer.transaction() as connection:
            connection.executemany("INSERT OR REPLACE INTO marks VALUES(?, ?)", marks)

    def prune(self, below: int, *, restartable_at: int) -> Iterator[Freed]:
        """Remove what was over before height `below`, step by step; what each step freed.

        `restartable_at` is the height of a snapshot from which the owner can start again: it and
        all that is newer stay, whatever `below` says. `storage.history._pruning` says what stays besides.
        """
        below, tables = min(below, restartable_at), self._declared.tables
        return in_steps(self._writer, lambda connection: prune(connection, below, tables))

    def carry_over(self, old: "Index") -> None:
        """Copy the pins, chat messages and candles of `old` into this new index.

        If this is interrupted, repeat it before the index is used.
        Errors: `DiskFull`, `StorageUnusable`, `IndexDamaged`.
        """
        with old._writer.reading() as source:
            for _ in in_steps(self._writer, lambda target: carry_over(source, target)):
                pass

    def shrink(self) -> None:
        """Give the file's free space back to the disk; takes a while, and writers wait.

        Meanwhile the disk must have room for all that is kept once more.
        Errors: `DiskFull`, `StorageUnusable`; then nothing has changed.
        """
        with self._writer.reading() as connection:
            connection.pragma("temp_store", "FILE")  # the copy may not fit into memory
            try:
                connection.execute("VACUUM")
            finally:
                connection.pragma("temp_store", "MEMORY")
            connection.pragma("wal_checkpoint(TRUNCATE)")

    def check(self) -> None:
        """Read the whole file; takes a while, and writers wait.

        Errors: `IndexDamaged`.
        """
        self._writer.check()

    def _times(self) -> CommitTimes:
        return self._writer.times()

    def close(self) -> None:
        """Close the file after the reads that still run."""
        super().close()
        self._writer.close()
        self._lock.release()

    def _change_rollup(self, sql: str, number: int, *values: int | bytes) -> None:
        with self._writer.transaction() as connection:
            connection.execute(sql, (number, *values))
            if not connection.changes():
                raise IndexContradiction(f"a change of rollup block {number}, which it lacks")


def _newest(writer: Writer, network: bytes) -> object:
    """What no migration may change: the newest block. Errors: `IndexMismatch`."""
    with writer.reading() as connection:
        found = connection.execute("SELECT id FROM network").get
        if found not in (None, network):
            raise IndexMismatch(writer.path, found)
        return connection.execute(
            "SELECT height, block, root FROM heights ORDER BY height DESC LIMIT 1"
        ).fetchall()


def _bind_network(writer: Writer, network: bytes) -> None:
    with writer.transaction() as connection:
        found = connection.execute("SELECT id FROM network").get
        if found is None:
            connection.execute("INSERT INTO network VALUES(?)", (network,))
        elif found != network:
            raise IndexMismatch(writer.path, found)
