"""An index that is only read, also while the node that it belongs to writes to it.

with IndexView.open(path, network) as view:
    view.statistics()
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Self

from outcry.primitives.runtime.closing import Closing
from outcry.storage._database import CommitTimes, ReaderPool, Readers
from outcry.storage._holds import PINNED_BYTES_MAX
from outcry.storage._layout import LAYOUT
from outcry.storage._versions import check_readable
from outcry.storage.blockstore import BlockstoreStatistics, StoredBlocks
from outcry.storage.faults import IndexDamaged, IndexMismatch, IndexMissing
from outcry.storage.pins import KnownPins, PinStatistics
from outcry.storage.queries import QUERY_MS_MAX, Queries
from outcry.storage.verification import Finding, verify

QUERY_READERS: Final = 4  # queries that run at once; more wait
BLOCK_READERS: Final = 2  # reads of blocks that run at once; queries never take these
BLOCK_READ_MS_MAX: Final = 30_000  # a block that takes longer to read: QueryTooSlow


@dataclass(frozen=True, slots=True)
class IndexStatistics:
    """The node's database `index.db`.

    oldest            height of the oldest block that was not removed
    height            height of the newest block
    bytes             size of the file without its write-ahead log
    free_bytes        free bytes within the file, which are filled before it grows
    blocks            the blocks in the store
    pins              names that keep blocks in the store
    queries           queries since start
    commits           transactions since start
    commit_ms_max     how long the slowest transaction took to be written to disk
    commit_ms_mean    how long a transaction took on average to be written to disk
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


class IndexView(Closing, Queries):
    """A read-only view of an index. Threads may share it."""

    def __init__(self, readers: Readers, block_readers: Readers, pinned_bytes_max: int) -> None:
        """Use `IndexView.open`."""
        super().__init__(readers)
        self._block_readers = block_readers
        self.blocks = StoredBlocks(block_readers)
        self.pins = KnownPins(block_readers, pinned_bytes_max)

    @classmethod
    def open(cls, path: Path, network: bytes, *, pinned_bytes_max: int = PINNED_BYTES_MAX) -> Self:
        """The index of `network` at `path`, even if another process has it open.

        Errors: `IndexMissing`, `IndexMismatch`, `IndexDamaged`, `SchemaMismatch`,
            `SchemaOutdated`, `SchemaUnreleased`, `StorageUnusable`.
        """
        if not path.exists():
            raise IndexMissing(path)
        opened = cls(*open_readers(path), pinned_bytes_max)
        try:
            opened._check(path, network)
        except BaseException:
            opened.close()
            raise
        return opened

    def _check(self, path: Path, network: bytes) -> None:
        with self._readers.reading() as connection:
            check_readable(connection, path, LAYOUT, IndexDamaged)
            found = connection.execute("SELECT id FROM network").get
        if found != network:
            raise IndexMismatch(path, found or b"")

    def statistics(self) -> IndexStatistics:
        """What the index holds at this instant."""
        oldest, newest = self.oldest(), self.newest()
        times = self._times()
        with self._readers.reading() as connection:
            page = connection.pragma("page_size")
            size = connection.pragma("page_count") * page
            free = connection.pragma("freelist_count") * page
        return IndexStatistics(
            None if oldest is None else oldest.height,
            None if newest is None else newest.height,
            size,
            free,
            self.blocks.statistics(),
            self.pins.statistics(),
            self._queries,
            times.commits,
            times.ms_max,
            times.ms_mean,
        )

    def empty_bytes(self) -> int:
        """Of the file, which are filled before it grows."""
        with self._readers.reading() as connection:
            empty: int = connection.pragma("freelist_count") * connection.pragma("page_size")
        return empty

    def verify(self, progress: Callable[[int], None] = lambda _read: None) -> Iterator[Finding]:
        """Read everything, and give what is not as it must be; see `storage.verification`.

        `progress` hears how many blocks were read.
        Errors: `IndexDamaged` when the file itself cannot be read any further.
        """
        return verify(self._block_readers, progress)

    def _times(self) -> CommitTimes:
        """None of its own: it commits nothing."""
        return CommitTimes(0, 0.0, 0.0)

    def close(self) -> None:
        """Close the file after the reads that still run."""
        self._readers.close()
        self._block_readers.close()


def open_readers(path: Path) -> tuple[Readers, Readers]:
    """Connections for queries, and others for blocks. Errors: those of the file."""
    return (
        ReaderPool(path, IndexDamaged, QUERY_READERS, QUERY_MS_MAX),
        ReaderPool(path, IndexDamaged, BLOCK_READERS, BLOCK_READ_MS_MAX),
    )
