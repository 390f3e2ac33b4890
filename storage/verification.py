"""Verifies everything that an index holds, and reports the defects.

Every block is read against its CID, and every height's block and batch against those before them.
So are the rows in the segments. Whatever a height, a chat message or a pin names has to be there.
A node may go on writing meanwhile.
"""

from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final, Literal

from outcry.primitives.ipfs.cid import matches
from outcry.storage._database import ReaderPool, Readers
from outcry.storage.blockstore import StoredBlocks
from outcry.storage.faults import BlockDamaged, DagInvalid, IndexDamaged
from outcry.storage.ipfs.dag import links
from outcry.storage.rows import BlockRow
from outcry.storage.segments.files import Damage, Segments

FILE_CHECK_MS_MAX: Final = 7 * 86_400_000  # a longer check of a database: QueryTooSlow
_PAGE_BLOCKS: Final = 32  # read at once
_PAGE_ROWS: Final = 1_000  # read at once

_HEIGHT: Final = "SELECT height FROM heights WHERE block = ?1 OR batch = ?1"
_NAMED: Final = """
SELECT {key}, {cid}, EXISTS(SELECT 1 FROM blocks WHERE blocks.cid = {table}.{cid})
FROM {table} WHERE {where} AND {key} > ? ORDER BY {key} LIMIT ?
"""

Wrong = Literal["damaged", "missing", "unlinked", "without rows"]


@dataclass(frozen=True, slots=True)
class Finding:
    """A block that has failed verification.

    It is "damaged" when its bytes are not what its CID names, "missing" when it is not there, and
    "unlinked" when it does not follow on the height before. It is "without rows" when those in its
    segment are damaged. `height` is None for a block that is not the chain's.
    """

    wrong: Wrong
    cid: bytes
    height: int | None


def verify(
    readers: Readers,
    blocks: StoredBlocks,
    segments: Segments,
    progress: Callable[[int], None],
) -> Iterator[Finding]:
    """All that is wrong; `progress` hears how many blocks were read.

    Errors: `IndexDamaged` when the file itself cannot be read any further.
    """
    select = "SELECT rowid, cid, data FROM blocks WHERE rowid > ? ORDER BY rowid LIMIT ?"
    place = read = 0
    while page := _rows(readers, select, place, _PAGE_BLOCKS):
        for _, cid, data in page:
            if not _rows(readers, _HEIGHT, cid):
                read += 1
                if not matches(cid, data):
                    yield Finding("damaged", cid, None)
        place = page[-1][0]
        progress(read)
    yield from _check_chain(readers, blocks, segments, lambda count: progress(read + count))
    yield from _missing(readers, "chat", "position", "cid")
    for (pin,) in _rows(readers, "SELECT id FROM pins WHERE name IS NOT NULL"):
        yield from _missing(readers, "holds", "cid", "cid", where=f"pin = {pin}")


def inspect(
    readers: Readers, segments: Segments, first: int, last: int
) -> tuple[list[Damage], int]:
    """Read the entries of the heights `first` to `last`; return their damage and their size."""
    with readers.reading() as connection:
        locations = {at.height: at for at in segments.locations(connection, first, last)}
    select = "SELECT * FROM heights WHERE height BETWEEN ? AND ? ORDER BY height"
    found = [
        damage
        for row in map(BlockRow._make, _rows(readers, select, first, last))
        if row.height in locations and (damage := segments.inspect(locations[row.height], row))
        if _rows(readers, _HEIGHT, row.block)  # else it was pruned just now
    ]
    return found, sum(at.end_at - at.rows_at for at in locations.values())


def check_file(path: Path) -> None:
    """Read a whole SQLite database. Errors: `IndexDamaged`, with the first thing that is wrong."""
    with closing(ReaderPool(path, IndexDamaged, 1, FILE_CHECK_MS_MAX)) as readers:
        [(verdict,)] = _rows(readers, "PRAGMA integrity_check(1)")
    if verdict != "ok":
        raise IndexDamaged(path, verdict)


def _check_chain(
    readers: Readers,
    blocks: StoredBlocks,
    segments: Segments,
    progress: Callable[[int], None],
) -> Iterator[Finding]:
    select = """SELECT now.height, now.block, now.batch, before.block, before.batch
        FROM heights AS now LEFT JOIN heights AS before ON before.height = now.height - 1
        WHERE now.height > ? ORDER BY now.height LIMIT ?"""
    height, read = -1, 0
    while page := _rows(readers, select, height, _PAGE_BLOCKS):
        damages = inspect(readers, segments, page[0][0], page[-1][0])[0]
        damaged = {cid for damage in damages for cid in damage.cids}  # a pin may have a good copy
        for row in (damage.row for damage in damages if damage.has_bad_rows):
            yield Finding("without rows", row.block, row.height)
        for height, block, batch, block_before, batch_before in page:
            for cid, wanted in (block, {block_before}), (batch, {block, batch_before}):
                wrong: Wrong | None = (
                    "damaged" if cid in damaged else _defect(blocks, cid, wanted - {None})
                )
                if wrong and _rows(readers, _HEIGHT, cid):  # else it was pruned just now
                    yield Finding(wrong, cid, height)
                read += 1
        progress(read)


def _defect(blocks: StoredBlocks, cid: bytes, wanted_links: set[bytes]) -> Wrong | None:
    try:
        data = blocks.get(cid)
    except BlockDamaged:
        return "damaged"
    if data is None:
        return "missing"
    return None if wanted_links <= _links(cid, data) else "unlinked"


def _links(cid: bytes, data: bytes) -> set[bytes]:
    try:
        return set(links(cid, data))
    except DagInvalid:
        return set()


def _missing(
    readers: Readers, table: str, key: str, cid: str, *, where: str = "TRUE"
) -> Iterator[Finding]:
    """What the rows of a table name in their column `cid`, and is not there."""
    select = _NAMED.format(table=table, key=key, cid=cid, where=where)
    place: int | bytes = -1  # below any blob, too
    while page := _rows(readers, select, place, _PAGE_ROWS):
        for _, named, is_here in page:
            if not is_here:
                yield Finding("missing", named, None)
        place = page[-1][0]


def _rows(readers: Readers, sql: str, *values: int | bytes) -> list[Any]:
    with readers.reading() as connection:
        return connection.execute(sql, values).fetchall()
