"""Blocks by their CID: verified when they come in and again when they go out.

    store.put(cid_of(data), data)
    assert store.get(cid) == data

What comes in with the wrong CID is the sender's fault (`BlockMismatch`); what goes out wrong
has been damaged here (`BlockDamaged`), and the process must not go on as if nothing were.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Any, Final, Protocol

import apsw

from outcry.primitives.ipfs.cid import matches
from outcry.storage import _holds
from outcry.storage._database import Writer
from outcry.storage._steps import Freed
from outcry.storage.faults import BlockDamaged, BlockMismatch, BlockOversized
from outcry.storage.segments.files import Segments

BLOCK_BYTES_MAX: Final = 12_582_912  # larger: BlockOversized; the largest batch fits
PUT_BLOCKS_MAX: Final = 4_096  # more at once: put in several transactions of this many
_PAGE_ROWS: Final = 512  # CIDs read at a time while iterating

BLOCK_TABLES: Final = """
CREATE TABLE blocks(cid BLOB NOT NULL UNIQUE, data BLOB NOT NULL) STRICT;
CREATE TABLE totals(name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT, WITHOUT ROWID;
INSERT INTO totals VALUES('blocks', 0), ('bytes', 0);
"""
CIDS_AFTER: Final = """
SELECT cid FROM blocks WHERE cid > ?1 UNION SELECT block FROM heights WHERE block > ?1
UNION SELECT batch FROM heights WHERE batch > ?1 ORDER BY 1 LIMIT ?2
"""


@dataclass(frozen=True, slots=True)
class BlockstoreStatistics:
    """The blocks in the store.

    blocks    stored blocks
    bytes     bytes of the stored blocks
    puts      blocks that were written, since start
    gets      blocks that were read, since start
    misses    blocks that were looked for and are not stored, since start
    """

    blocks: int
    bytes: int
    puts: int
    gets: int
    misses: int


class Blockstore(Protocol):
    """The interface of a store of blocks by CID. Every method may be called from any thread."""

    def put(self, cid: bytes, data: bytes) -> None:
        """Keep `data`; durable when it returns. Again: damaged bytes become whole.

        Errors: `BlockMismatch`, `BlockOversized`, `PinsFull`.
        """

    def put_many(self, blocks: Sequence[tuple[bytes, bytes]]) -> None:
        """Keep several (cid, data), durably.

        Errors: those of `put`; then none of them is kept.
        """

    def get(self, cid: bytes) -> bytes | None:
        """The bytes of `cid`, or None.

        Errors: `BlockDamaged`.
        """

    def has(self, cid: bytes) -> bool:
        """Whether `get` would find it."""

    def delete(self, cids: Iterable[bytes]) -> None:
        """Forget these, even if they are pinned. The chain's and unknown ones are skipped."""

    def iterate(self) -> Iterator[bytes]:
        """The CIDs of all blocks in ascending order; those put meanwhile may be missing."""

    def statistics(self) -> BlockstoreStatistics:
        """What the store holds at this instant."""


class Reading(Protocol):
    """Something that lends read connections."""

    def reading(self) -> AbstractContextManager[apsw.Connection]:
        """A connection for one query."""


class StoredBlocks:
    """The reading half of `SqliteBlockstore`. It finds the chain's blocks in `segments`."""

    def __init__(self, readers: Reading, segments: Segments | None = None) -> None:
        self._segments = segments
        self._readers = readers
        self._puts = 0
        self._gets = 0
        self._misses = 0

    def get(self, cid: bytes) -> bytes | None:
        """See `Blockstore.get`."""
        return self.get_many([cid]).get(cid)

    def get_many(self, cids: Sequence[bytes]) -> dict[bytes, bytes]:
        """Those of some blocks that are here, read under one deadline.

        Errors: `BlockDamaged`.
        """
        found = {}
        with self._readers.reading() as connection:
            for cid in cids:
                if (data := self._read(connection, cid)) is not None:
                    found[cid] = data
        self._gets += len(cids)
        self._misses += len(cids) - len(found)
        return found

    def _read(self, connection: apsw.Connection, cid: bytes) -> bytes | None:
        data: bytes | None = connection.execute("SELECT data FROM blocks WHERE cid = ?", (cid,)).get
        if data is None:
            return self._segments.get(connection, cid) if self._segments else None
        if not matches(cid, data):
            raise BlockDamaged(cid)
        return data

    def has(self, cid: bytes) -> bool:
        """See `Blockstore.has`."""
        with self._readers.reading() as connection:
            if self._segments and self._segments.has(connection, cid):
                return True
            return connection.execute("SELECT 1 FROM blocks WHERE cid = ?", (cid,)).get is not None

    def iterate(self) -> Iterator[bytes]:
        """See `Blockstore.iterate`."""
        last = b""
        while True:
            with self._readers.reading() as connection:
                page: list[Any] = connection.execute(CIDS_AFTER, (last, _PAGE_ROWS)).fetchall()
            if not page:
                return
            for (cid,) in page:
                yield cid
            last = page[-1][0]

    def statistics(self) -> BlockstoreStatistics:
        """See `Blockstore.statistics`."""
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute("SELECT name, value FROM totals").fetchall()
        totals: dict[str, int] = dict(rows)
        return BlockstoreStatistics(
            totals["blocks"] + totals.get("segment_blocks", 0),
            totals["bytes"] + totals.get("segment_block_bytes", 0),
            self._puts,
            self._gets,
            self._misses,
        )


class SqliteBlockstore(StoredBlocks):
    """The embedded default: a table in the node's database.

    What is put here belongs to `pin`. That of `Index.blocks` has no name: its blocks are removed
    when space is freed (`storage.pins`), unless something else keeps them.
    """

    def __init__(
        self,
        writer: Writer,
        readers: Reading,
        pinned_bytes_max: int = _holds.PINNED_BYTES_MAX,
        pin: int = _holds.LOOSE,
        segments: Segments | None = None,
    ) -> None:
        super().__init__(readers, segments)
        self._writer = writer
        self._pinned_bytes_max = pinned_bytes_max
        self._pin = pin

    def put(self, cid: bytes, data: bytes) -> None:
        """See `Blockstore.put`."""
        self.put_many([(cid, data)])

    def put_many(self, blocks: Sequence[tuple[bytes, bytes]]) -> None:
        """See `Blockstore.put_many`."""
        verify_blocks(blocks)
        for start in range(0, len(blocks), PUT_BLOCKS_MAX):
            part = blocks[start : start + PUT_BLOCKS_MAX]
            with self._writer.transaction() as connection:
                write_blocks(connection, part)
                _holds.hold(connection, self._pin, part, self._pinned_bytes_max)
                if self._segments:
                    for cid, data in part:
                        self._segments.mend(connection, cid, data)
        self._puts += len(blocks)

    def delete(self, cids: Iterable[bytes]) -> None:
        """See `Blockstore.delete`."""
        with self._writer.transaction() as connection:
            delete_blocks(connection, cids)


def verify_blocks(blocks: Iterable[tuple[bytes, bytes]]) -> None:
    """Check that every CID names its bytes.

    Errors: `BlockMismatch`, `BlockOversized`.
    """
    for cid, data in blocks:
        if len(data) > BLOCK_BYTES_MAX:
            raise BlockOversized(len(data), BLOCK_BYTES_MAX)
        if not matches(cid, data):
            raise BlockMismatch(cid)


def write_blocks(connection: apsw.Connection, blocks: Iterable[tuple[bytes, bytes]]) -> None:
    """Insert verified blocks inside a transaction, and keep the totals right.

    The caller says in the same transaction what keeps them. Damaged bytes are replaced.
    """
    count = size = 0
    for cid, data in blocks:
        connection.execute("INSERT OR IGNORE INTO blocks(cid, data) VALUES(?, ?)", (cid, data))
        if connection.changes():
            count += 1
            size += len(data)
        else:
            size += _mend(connection, cid, data)
    _add_to_totals(connection, count, size)


def _mend(connection: apsw.Connection, cid: bytes, data: bytes) -> int:
    """Replace what is stored of a block if it is damaged; by how many bytes it has grown."""
    damaged: int | None = connection.execute(
        "SELECT length(data) FROM blocks WHERE cid = ? AND data != ?", (cid, data)
    ).get
    if damaged is None:
        return 0
    connection.execute("UPDATE blocks SET data = ? WHERE cid = ?", (data, cid))
    return len(data) - damaged


def release_block(connection: apsw.Connection, cid: bytes) -> Freed:
    """Delete a block inside a transaction, unless something keeps it."""
    return Freed() if _holds.is_kept(connection, cid) else delete_blocks(connection, [cid])


def delete_blocks(connection: apsw.Connection, cids: Iterable[bytes]) -> Freed:
    """Delete blocks inside a transaction, and keep the totals right."""
    count = size = 0
    for cid in cids:
        removed = connection.execute(
            "DELETE FROM blocks WHERE cid = ? RETURNING length(data)", (cid,)
        ).get
        if removed is not None:
            count += 1
            size += removed
    _add_to_totals(connection, -count, -size)
    return Freed(blocks=count, bytes=size)


def _add_to_totals(connection: apsw.Connection, count: int, size: int) -> None:
    if count or size:
        connection.execute(
            """UPDATE totals SET value = value + iif(name = 'blocks', ?, ?)
               WHERE name IN ('blocks', 'bytes')""",
            (count, size),
        )
