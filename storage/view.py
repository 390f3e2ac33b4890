"""An index that is only read, also while the node that it belongs to writes to it.

with IndexView.open(path, network) as view:
    view.statistics()
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path
from typing import Any, Final, Self

from outcry.primitives.runtime.closing import Closing
from outcry.storage._chain import ORIGIN_MARK
from outcry.storage._database import CommitTimes, ReaderPool, Readers
from outcry.storage._holds import PINNED_BYTES_MAX
from outcry.storage._layout import LAYOUT
from outcry.storage._reading import (
    QUERY_MS_MAX,
    QUERY_READERS,
    QUERY_ROWS_MAX,
    integer,
    rows_at_most,
)
from outcry.storage._versions import check_readable, version_of
from outcry.storage.blockstore import BlockstoreStatistics, StoredBlocks
from outcry.storage.faults import IndexDamaged, IndexMismatch, IndexMissing, SegmentDamaged
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.medium import FILES, Medium
from outcry.storage.pins import KnownPins, PinStatistics
from outcry.storage.queries import Queries
from outcry.storage.rows import TransactionRow
from outcry.storage.segments.entries import StoredRows
from outcry.storage.segments.files import Damage, Segments
from outcry.storage.verification import Finding, check_file, inspect, verify

BLOCK_READERS: Final = 2  # reads of blocks that run at once; queries never take these
BLOCK_READ_MS_MAX: Final = 30_000  # a block that takes longer to read: QueryTooSlow


@dataclass(frozen=True, slots=True)
class IndexStatistics:
    """The node's database `index.db`, with its segments and its history.

    oldest            height of the oldest block that was not removed
    height            height of the newest block
    bytes             size of all these files without their write-ahead logs
    free_bytes        free bytes within index.db, which are filled before it grows
    blocks            the blocks in the store
    pins              names that keep blocks in the store
    queries           queries since start
    commits           transactions since start
    commit_ms_max     how long the slowest transaction took to be written to disk
    commit_ms_mean    how long a transaction took on average to be written to disk
    segment_bytes     size of the segments, which have the blocks of the chain
    history_bytes     size of the file with the history of orders and trades
    """

    oldest: int | None
    height: int | None
    bytes: int
    free_bytes: int
    blocks: BlockstoreStatistics
    pins: PinStatistics
    queries: int
    commits: int
    commit_ms_max: float
    commit_ms_mean: float
    segment_bytes: int = 0
    history_bytes: int = 0


class IndexView(Closing, Queries):
    """A read-only view of an index without its history. Threads may share it."""

    def __init__(
        self,
        path: Path,
        readers: Readers,
        block_readers: Readers,
        pinned_bytes_max: int,
        medium: Medium = FILES,
    ) -> None:
        """Use `IndexView.open`."""
        super().__init__(readers)
        self._block_readers = block_readers
        self.path = path
        self.rows_wanted_at: int | None = None
        """The height at which `stored_rows` has met rows that were mended only in part."""
        self.segments = Segments(path, medium)
        self.blocks = StoredBlocks(block_readers, self.segments)
        self.pins = KnownPins(block_readers, pinned_bytes_max)

    @classmethod
    def open(cls, path: Path, network: bytes, *, pinned_bytes_max: int = PINNED_BYTES_MAX) -> Self:
        """The index of `network` at `path`, even if another process has it open.

        Errors: `IndexMissing`, `IndexMismatch`, `IndexDamaged`, `SchemaMismatch`,
            `SchemaOutdated`, `StorageUnusable`.
        """
        return cls._open(path, network, pinned_bytes_max, keeps_log=False)

    @classmethod
    def open_untouched(cls, path: Path, network: bytes) -> Self:
        """Like `open`, but do not even write back the log that a killed node has left."""
        return cls._open(path, network, PINNED_BYTES_MAX, keeps_log=True)

    @classmethod
    def _open(cls, path: Path, network: bytes, pinned_bytes_max: int, *, keeps_log: bool) -> Self:
        if not path.exists():
            raise IndexMissing(path)
        with ExitStack() as undo:
            readers, block_readers = (
                undo.enter_context(closing(one)) for one in open_readers(path)
            )
            if keeps_log:
                readers.keep_log()
                block_readers.keep_log()
            opened = cls(path, readers, block_readers, pinned_bytes_max)
            opened._check(path, network)
            undo.pop_all()
        return opened

    def _check(self, path: Path, network: bytes) -> None:
        with self._readers.reading() as connection:
            if version_of(connection, path, LAYOUT, IndexDamaged) is None:
                raise IndexMissing(path)  # its creation was interrupted
            check_readable(connection, path, LAYOUT, IndexDamaged)
            found = connection.execute("SELECT id FROM network").get
        if found != network:
            raise IndexMismatch(path, found or b"")

    def stored_rows(self, first: int, bytes_max: int) -> list[StoredRows]:
        """Return the rows of the blocks from height `first` on, until they exceed `bytes_max`.

        Errors: `SegmentDamaged`.
        """
        with self._block_readers.reading() as connection:
            locations = self.segments.locations(connection, first, first + QUERY_ROWS_MAX - 1)
        sizes = list(accumulate(one.block_at - one.rows_at for one in locations))
        found = list(self.segments.rows(locations[: bisect_left(sizes, bytes_max) + 1]))
        for rows, location in zip(found, locations, strict=False):
            if rows.is_partial:
                self.rows_wanted_at = location.height
                raise SegmentDamaged(self.segments.path(location.segment), location.height)
        return found

    def inspect(self, first: int, count: int) -> tuple[list[Damage], int]:
        """Read the entries of `count` heights from `first` on; return their damage and size."""
        return inspect(self._block_readers, self.segments, first, first + count - 1)

    def has_all_rows(self) -> bool:
        """Whether the segments have every row that this index ever recorded."""
        oldest = self.oldest()
        return oldest is None or self.mark(ORIGIN_MARK) == oldest.block

    def recorded_transactions(self, first: int, last: int) -> list[TransactionRow]:
        """Return the transactions of heights `first` to `last`, as their own block left them.

        Errors: `QueryInvalid` for more than `QUERY_ROWS_MAX` heights, `SegmentDamaged`.
        """
        rows_at_most(max(1, integer(last) - integer(first) + 1))
        self._queries += 1
        with self._readers.reading() as connection:
            locations = self.segments.locations(connection, first, last)
        return [
            row
            for stored in self.segments.rows(locations)
            for row in map(TransactionRow._make, stored.values("transactions"))
            if row.height == stored.block.height
        ]

    def sequenced(self, first: int, last: int) -> list[tuple[int, bytes]]:
        """(height, id) of all transactions in the blocks from `first` to `last`, in sequence.

        Errors: those of `recorded_transactions`.
        """
        recorded = [(row.height, row.source) for row in self.recorded_transactions(first, last)]
        with self._readers.reading() as connection:
            earlier: list[Any] = connection.execute(
                """SELECT height, source FROM earlier_ids WHERE height BETWEEN ? AND ?
                ORDER BY height, position""",
                (first, last),
            ).fetchall()
        return earlier + recorded

    def statistics(self) -> IndexStatistics:
        """What the index holds at this instant."""
        oldest, newest = self.oldest(), self.newest()
        times = self._times()
        with self._readers.reading() as connection:
            page = connection.pragma("page_size")
            size = connection.pragma("page_count") * page
            free = connection.pragma("freelist_count") * page
            segment_bytes = self.segments.size(connection)
        history_bytes = 0
        with suppress(OSError):  # the history is not opened, so that its failures do not matter
            history_bytes = Path(f"{self.path}{HISTORY_SUFFIX}").stat().st_size
        return IndexStatistics(
            None if oldest is None else oldest.height,
            None if newest is None else newest.height,
            size + segment_bytes + history_bytes,
            free,
            self.blocks.statistics(),
            self.pins.statistics(),
            self._queries,
            times.commits,
            times.ms_max,
            times.ms_mean,
            segment_bytes,
            history_bytes,
        )

    def wal_bytes(self) -> int:
        """Return the size of the write-ahead logs of `index.db` and the history's file."""
        size = 0
        for suffix in ("", HISTORY_SUFFIX):
            with suppress(OSError):  # a closed database has none
                size += Path(f"{self.path}{suffix}-wal").stat().st_size
        return size

    def empty_bytes(self) -> int:
        """Return the free bytes within `index.db`, which are filled before it grows."""
        with self._readers.reading() as connection:
            empty: int = connection.pragma("freelist_count") * connection.pragma("page_size")
        return empty

    def verify(self, progress: Callable[[int], None] = lambda _read: None) -> Iterator[Finding]:
        """Read everything, and give what is not as it must be; see `storage.verification`.

        `progress` hears how many blocks were read.
        Errors: `IndexDamaged` when the file itself cannot be read any further.
        """
        return verify(self._block_readers, self.blocks, self.segments, progress)

    def check_history(self) -> None:
        """Read the history's whole file, if there is one. Errors: `IndexDamaged`."""
        if (path := Path(f"{self.path}{HISTORY_SUFFIX}")).exists():
            check_file(path)

    def _times(self) -> CommitTimes:
        """None of its own: it commits nothing."""
        return CommitTimes(0, 0.0, 0.0)

    def close(self) -> None:
        """Close the file after the reads that still run."""
        self._readers.close()
        self._block_readers.close()


def open_readers(path: Path) -> tuple[ReaderPool, ReaderPool]:
    """Connections for queries, and others for blocks. Errors: those of the file."""
    return (
        ReaderPool(path, IndexDamaged, QUERY_READERS, QUERY_MS_MAX),
        ReaderPool(path, IndexDamaged, BLOCK_READERS, BLOCK_READ_MS_MAX),
    )
