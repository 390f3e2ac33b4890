"""The index: blocks, what they did, and what traders ask about.

    index = Index.open(path, network)
    index.record_block(ChainRecord(BlockRow(height, cid, batch, time_ms, root), blocks=...))
    index.trades(market, limit=100)

It consists of three parts, whose names begin alike:

    index.db-segments/    the log: blocks, batches and their rows; see `storage.segments`
    index.db              the log's offsets, rollup blocks, withdrawals, keys, pins and chat
    index.db-history      orders, trades and the tables of features; see `storage.history`

A block is recorded whole and durably, with one flush of its segment. The index is a copy of what
blocks say; who loses it builds it again from peers.

If `index.db` is removed, the other two are set aside. An older `index.db` is completed from the
segments, without later pins and files. An older or missing history is indexed again, unless the
blocks for that were pruned (E604).
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from typing import Any, Final, Self

import structlog

from outcry.primitives.runtime.locking import Lock
from outcry.storage._carrying import carry_candles, carry_over
from outcry.storage._chain import prune_heights, unrecorded, write_records
from outcry.storage._database import (
    FILE_BYTES_MAX,
    LOG_KEPT_BYTES_MAX,
    SQLITE_SUFFIXES,
    CommitTimes,
    Readers,
    Writer,
    WriterReads,
    keep_log,
)
from outcry.storage._holds import PINNED_BYTES_MAX
from outcry.storage._layout import LAYOUT
from outcry.storage._steps import Freed, in_steps
from outcry.storage._versions import Progress, establish, silent, version_of
from outcry.storage.blockstore import SqliteBlockstore, release_block, verify_blocks, write_blocks
from outcry.storage.changes import Changes
from outcry.storage.faults import (
    HistoryMismatch,
    IndexContradiction,
    IndexDamaged,
    IndexInUse,
    IndexMismatch,
    RowsLost,
    SchemaOutdated,
    SegmentDamaged,
)
from outcry.storage.history.database import HISTORY_SUFFIX, SqliteHistory
from outcry.storage.history.declared import DeclaredTables
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.history.queries import HistoryQueries
from outcry.storage.history.remote import RemoteHistory
from outcry.storage.history.space import HistorySpace
from outcry.storage.history.store import History
from outcry.storage.medium import FILES, Medium
from outcry.storage.pins import Pins
from outcry.storage.rows import BlockRow, ChainRecord, ChatRow
from outcry.storage.segments.entries import Entry, RecordCodec, padded_rows, partial_rows, read_rows
from outcry.storage.segments.files import Segments, Tail, file_faults
from outcry.storage.segments.orphans import set_aside
from outcry.storage.tables import Table
from outcry.storage.view import IndexView, open_readers

INDEX_BYTES_MAX: Final = FILE_BYTES_MAX
PENDING_BYTES_MAX: Final = LOG_KEPT_BYTES_MAX  # of new pages wait in the log before the file grows
MENDED_MARK: Final = "segments.mended"  # a height up to which the offset table is durable
CACHE_KB: Final = 16_384  # of pages that the writer keeps in memory

log = structlog.get_logger(__name__)


class Index(IndexView, HistoryQueries):
    """The storage of one node: one writer at a time, readers that never wait for it."""

    def __init__(
        self,
        writer: Writer,
        lock: Lock,
        readers: tuple[Readers, Readers],
        network: bytes,
        tables: Sequence[Table[Any]],
        pinned_bytes_max: int,
        medium: Medium,
        history_url: DatabaseUrl | None,
    ) -> None:
        """Use `Index.open`."""
        super().__init__(writer.path, *readers, pinned_bytes_max, medium)
        self._writer = writer
        self._lock = lock
        self._codec = RecordCodec(tables)
        store = writer, self._block_readers, pinned_bytes_max
        self.blocks: SqliteBlockstore = SqliteBlockstore(*store, segments=self.segments)
        self.pins: Pins = Pins(*store, self.segments)
        self.changes = Changes(writer, self._block_readers)
        self._recover()
        self._recover_later_segments(medium)
        self.history = (
            History(self, network, partial(SqliteHistory, self.path, tables, medium))
            if history_url is None
            else RemoteHistory(self, network, tables, history_url)
        )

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
        history_url: DatabaseUrl | None = None,
    ) -> Self:
        """The index of `network` at `path`, made when there is none.

        One of the predecessor is brought up to date, which `progress` hears of. It also gets
        those of the features' `tables` that it lacks. Stored tables that are not among them stay
        as they are. With `history_url` the history is in PostgreSQL, which may be away.
        Errors: `IndexInUse`, `IndexMismatch`, `IndexDamaged`, `SchemaMismatch`,
            `SchemaOutdated`, `MigrationRefused`, `TableMismatch`, `DiskFull`, `StorageUnusable`.
        """
        DeclaredTables(tables)  # a mistake in them shows now, although the history opens later
        with ExitStack() as undo:
            lock = medium.lock(path, IndexInUse)
            undo.callback(lock.release)
            alone = not medium.has_shared_memory
            writer = Writer(
                path,
                IndexDamaged,
                bytes_max,
                alone=alone,
                medium=medium,
                page_bytes=medium.page_bytes,
            )
            undo.callback(writer.abandon)
            _establish(writer, network, medium, progress)
            with writer.reading() as connection:
                connection.pragma("cache_size", -CACHE_KB)
                connection.pragma("temp_store", "MEMORY")  # for the undo logs of bulk statements
            readers = (WriterReads(writer), WriterReads(writer)) if alone else open_readers(path)
            for pool in readers:
                undo.callback(pool.close)
            opened = cls(
                writer, lock, readers, network, tables, pinned_bytes_max, medium, history_url
            )
            undo.pop_all()
        return opened

    @classmethod
    def open_for_pruning(
        cls,
        path: Path,
        network: bytes,
        tables: Sequence[Table[Any]],
        history_url: DatabaseUrl | None = None,
    ) -> Self:
        """Open an index in the way that needs the least disk space, only to remove data from it.

        No other process can read it meanwhile, and its log holds one transaction at a time.
        Errors: those of `open`.
        """
        with ExitStack() as undo:
            lock = FILES.lock(path, IndexInUse)
            undo.callback(lock.release)
            writer = Writer(path, IndexDamaged, INDEX_BYTES_MAX, alone=True)
            undo.callback(writer.abandon)
            _establish(writer, network, FILES)
            with writer.reading() as connection:
                connection.pragma("cache_size", -CACHE_KB)
                connection.wal_checkpoint()
                connection.wal_autocheckpoint(1)
            readers = WriterReads(writer), WriterReads(writer)
            opened = cls(
                writer, lock, readers, network, tables, PINNED_BYTES_MAX, FILES, history_url
            )
            undo.pop_all()
        return opened

    def record_block(self, record: ChainRecord) -> bool:
        """Keep a committed block and all that it did, durably; False if it was there already.

        Heights follow each other without a gap; the first one may be any.
        Errors: `IndexContradiction`, `BlockMismatch`, `BlockOversized`, `DiskFull`,
            `StorageUnusable`: nothing of it is kept.
        """
        verify_blocks(record.blocks)
        return self.record_executed([record])

    def record_executed(self, records: Sequence[ChainRecord]) -> bool:
        """Keep blocks that this node has just executed, with one flush for all of them.

        As `record_block`, but their CIDs are believed.
        Errors: `IndexContradiction`, `DiskFull`, `StorageUnusable`.
        """
        with self._writer.reading() as connection:  # no other thread writes meanwhile
            if not (new := unrecorded(connection, records)):
                return False
            entries = [self._codec.encode(record) for record in new]
            if (tail := self.segments.tail(connection)) is None or not tail.has_room:
                with self._writer.transaction():
                    tail = self.segments.begin(connection, new[0].block.height, entries[0])
            self.history.expect(new)
            self._append(tail, new, entries)
            for record in new:
                self.history.recent.add(record)
        return True

    def _append(self, tail: Tail, records: Sequence[ChainRecord], entries: Sequence[Entry]) -> None:
        with self._writer.transaction(is_flushed=False) as connection:
            write_records(connection, records)
            self.segments.append(connection, tail, entries)

    def _recover(self) -> None:
        """Record the blocks that only the newest segment has, after a crash or a power cut.

        They are written once more, because their flush may be what has failed.
        """
        with self._writer.reading() as connection:
            tail, found = self.segments.tail(connection), self.segments.unlocated(connection)
        if tail and found:
            records = [self._codec.decode(rows) for rows, _ in found]
            self._append(tail, records, [entry for _, entry in found])

    def _recover_later_segments(self, medium: Medium) -> None:
        """Record the segments that a restored `index.db` lacks. Those after a gap are set aside."""
        with self._writer.reading() as connection:
            later = self.segments.later(connection)
            while later and (first := self.segments.continuation(connection, later[0])):
                with self._writer.transaction():
                    self.segments.begin(connection, later.pop(0), first)
                self._recover()
        set_aside(self.path, list(map(self.segments.path, later)), medium)

    def mend_block(self, cid: bytes, data: bytes) -> None:
        """Write a block or batch again if its segment is damaged. Errors: `BlockMismatch`."""
        verify_blocks([(cid, data)])
        with self._writer.reading() as connection:
            self.segments.mend(connection, cid, data)
        self.changes.note_mended(cid)

    def mend_ids(self, row: BlockRow, ids: Sequence[bytes]) -> None:
        """If the rows of a height are damaged, replace them by the `ids` of its transactions."""
        with self._writer.reading() as connection:
            for at in self.segments.locations(connection, row.height, row.height):
                if (rows := self.segments.intact_rows(at, row)) is None:
                    self._flush_offsets(row.height)
                    rows = partial_rows(row, ids, at.block_at - at.rows_at)
                if rows is not None:
                    self.segments.mend_rows(at, rows)

    def mend_rows(self, record: ChainRecord) -> bool:
        """Write the rows of a block that was executed again; False if they were all there.

        Errors: `RowsLost`.
        """
        height = record.block.height
        with self._writer.reading() as connection:
            for at in self.segments.locations(connection, height, height):
                stored = self.segments.intact_rows(at, record.block)
                if stored is None or read_rows(stored, 0, height)[0].is_partial:
                    rows, _ = read_rows(self._codec.encode(record).rows, 0, height)
                    if (padded := padded_rows(rows, at.block_at - at.rows_at)) is None:
                        raise RowsLost(height, "another release has written them")
                    self._flush_offsets(height)
                    self.segments.mend_rows(at, padded)
                    return True
        return False

    def _flush_offsets(self, height: int) -> None:
        """Keep `_recover` from ever reading mended rows, which lack some of this database's."""
        if int.from_bytes(self.mark(MENDED_MARK) or b"") < height and (newest := self.newest()):
            self.record_marks([(MENDED_MARK, newest.height.to_bytes(8))])

    def sign_rollup(self, number: int, absent: int, signature: bytes) -> None:
        """Keep the signature of a rollup block by all its signers but the `absent` ones, a mask.

        Errors: `IndexContradiction` when there is no such rollup block.
        """
        self._change_rollup(
            "UPDATE rollups SET absent = ?2, signature = ?3 WHERE number = ?1",
            number,
            absent - (absent >> 63 << 64),  # SQLite's integers are signed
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

        All or nothing, but not flushed: other nodes have what a loss of power takes away.
        A dropped message's block is deleted too, unless it is pinned.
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
        all that is newer stay, whatever `below` says. See `storage.history`.
        """
        below = min(below, restartable_at)
        yield from self.history.prune("short", below)
        yield from self.history.prune("long", below)
        yield from self.prune_blocks(below)

    def prune_blocks(self, below: int) -> Iterator[Freed]:
        """Remove the blocks before height `below`, step by step, and keep their history.

        Errors: those of `History.secure`, because no block is removed before it is indexed.
        """
        self.history.secure(below - 1)
        yield from self.discard_blocks(below)

    def discard_blocks(self, below: int) -> Iterator[Freed]:
        """Remove the blocks before height `below`, step by step, even if they are not indexed.

        A history that still needs one of them fails with `HistoryMismatch` from then on.
        """
        yield from in_steps(
            self._writer, partial(prune_heights, segments=self.segments, below=below)
        )
        yield from in_steps(self._writer, self.segments.remove_unused)

    def carry_over(self, old: "Index") -> None:
        """Copy the pins, chat messages and candles of `old` into this new index.

        If this is interrupted, repeat it before the index is used. The candles of a damaged
        history are left out.
        Errors: `DiskFull`, `StorageUnusable`, `IndexDamaged`.
        """
        with old._writer.reading() as source:
            for _ in in_steps(self._writer, lambda target: carry_over(source, target)):
                pass
        self.history.current()  # creates the file that replaces that of `old`
        if old.history.url is None:  # otherwise the candles stay in their database
            try:
                self._carry_candles(old.history)
            except (HistoryMismatch, IndexDamaged) as fault:
                log.warning("candles_not_copied", code=fault.code)

    def _carry_candles(self, old: History) -> None:
        with suppress(SegmentDamaged, IndexContradiction):  # the earlier candles are still right
            old.current()
        with old.file.writer.reading() as source:
            for _ in self.history.in_steps(lambda target: carry_candles(source, target)):
                pass

    def shrink(self) -> None:
        """Give the file's free space back to the disk; takes a while, and writers wait.

        Meanwhile the disk must have room for a copy of `index.db`.
        Errors: `DiskFull`, `StorageUnusable`; then nothing has changed.
        """
        self._writer.shrink()
        if self.history.url is None:
            for _ in HistorySpace(self.history).release():
                pass

    def check(self) -> None:
        """Read the whole file; takes a while, and writers wait.

        Errors: `IndexDamaged`.
        """
        self._writer.check()
        if self.history.url is None:
            self.history.file.writer.check()

    def _times(self) -> CommitTimes:
        return self._writer.times()

    def close(self) -> None:
        """Close the file after the reads that still run."""
        self.history.close()
        super().close()
        self._writer.close()
        self._lock.release()

    def _change_rollup(self, sql: str, number: int, *values: int | bytes) -> None:
        with self._writer.transaction() as connection:
            connection.execute(sql, (number, *values))
            if not connection.changes():
                raise IndexContradiction(f"a change of rollup block {number}, which it lacks")


def _establish(writer: Writer, network: bytes, medium: Medium, progress: Progress = silent) -> None:
    """Create the tables of a network's index, or bring them up to date."""
    with writer.reading() as connection:
        try:
            is_new = version_of(connection, writer.path, LAYOUT, IndexDamaged) is None
        except SchemaOutdated:
            keep_log(connection, writer.path)
            raise
    if is_new:
        _set_orphans_aside(writer.path, medium)
    establish(writer, LAYOUT, partial(_newest, writer, network), progress)
    _bind_network(writer, network)


def _set_orphans_aside(path: Path, medium: Medium) -> None:
    """Keep a new index from using the segments and the history of a lost one."""
    history = [Path(f"{path}{HISTORY_SUFFIX}{end}") for end in SQLITE_SUFFIXES]
    with file_faults(folder := Segments(path, medium).folder):
        orphans = list(filter(medium.exists, history))
        orphans += [folder] if medium.names(folder) else []
    set_aside(path, orphans, medium)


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
