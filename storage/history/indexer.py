"""The indexer, which follows the segments and writes their rows into the history.

Its progress is stored with the rows, and it keeps nothing between two steps. So it can be killed
at any time, and another process can take the next step. Its transactions are not flushed, because
it repeats those that a power cut undoes.
"""

from typing import Final, Protocol

from outcry.storage._chain import MIGRATED_MARK
from outcry.storage.faults import HistoryMismatch
from outcry.storage.history._recording import write_records
from outcry.storage.history.database import NO_HEIGHT, HistoryDatabase, Transaction
from outcry.storage.history.pruning import Horizon, set_horizons
from outcry.storage.segments.entries import RecordCodec
from outcry.storage.view import IndexView

STEP_BYTES: Final = 500_000  # of rows are indexed in one transaction, and the rest of one block


class Indexing(Protocol):
    """The steps of an indexer, in this process or another one."""

    def index(self) -> int:
        """Index the next blocks; return the newest height that the history has."""

    def compact(self) -> bool:
        """Merge indexes for a moment; return False if there is nothing to do."""


class Indexer:
    """Indexes the blocks of `chain`, which belongs to `network`, into `database`."""

    def __init__(self, chain: IndexView, network: bytes, database: HistoryDatabase) -> None:
        self._chain = chain
        self._network = network
        self._database = database
        self._codec = RecordCodec(database.declared.tables)

    def index(self) -> int:
        """See `Indexing`. Errors: `HistoryMismatch`, `SegmentDamaged`, those of the databases."""
        with self._database.transaction() as transaction:
            if (height := self._progress(transaction)) is None:
                return NO_HEIGHT
            if transaction.is_read_only:
                return height
        # Inside a transaction, a segment that cannot be read would end the history's writer, too.
        records = list(map(self._codec.decode, self._chain.stored_rows(height + 1, STEP_BYTES)))
        if not records or records[0].block.height != height + 1:  # discarded just now
            return height
        with self._database.transaction() as transaction:
            if transaction.execute("SELECT height FROM progress") != [(height,)]:
                return height  # another process has taken this step
            write_records(transaction, records, self._database.declared)
            newest = records[-1].block
            transaction.execute("UPDATE progress SET height = ?, block = ?", newest[:2])
            return newest.height

    def compact(self) -> bool:
        """See `Indexing`."""
        return self._database.compact()

    def _progress(self, transaction: Transaction) -> int | None:
        """Return the height after which to continue, or None if there is none yet."""
        if (oldest := self._chain.oldest()) is None:
            return None
        found = transaction.execute("SELECT network, height, block FROM progress")
        if not found:
            if transaction.is_read_only or self._database.copy_earlier(transaction):
                return None
            if not self._chain.has_all_rows():
                raise HistoryMismatch("it is empty, and the stored blocks cannot rebuild it")
            values = self._network, oldest.height - 1, b""
            transaction.execute("INSERT INTO progress VALUES(?, ?, ?)", values)
            set_horizons(transaction, Horizon.after(oldest))
            return oldest.height - 1
        network, height, block = found[0]
        if network != self._network:
            raise HistoryMismatch(f"it belongs to network {network.hex()[:16]}")
        # A node that joined from a snapshot lacks the rows of that block.
        has_joined = block and oldest.height > 1 and self._chain.has_all_rows()
        migrated = int(self._chain.mark(MIGRATED_MARK) or NO_HEIGHT)
        first = max(oldest.height + 1 if has_joined else oldest.height, migrated + 1)
        if height + 1 < first and not transaction.is_read_only:
            raise HistoryMismatch(f"it ends at height {height}, and they begin at {first}")
        if (own := self._chain.block(height)) is not None and own.block != block:
            raise HistoryMismatch(f"it has another block at height {height}")
        return int(height)
