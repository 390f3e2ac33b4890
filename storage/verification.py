"""Verifies everything that an index holds, and reports the defects.

Every block is read against its CID, and every height's block and batch against those before them.
Whatever a height, a chat message or a pin names has to be there. All reads are short: a node may go
on writing.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final, Literal

from outcry.primitives.ipfs.cid import matches
from outcry.storage._database import Readers
from outcry.storage.blockstore import StoredBlocks
from outcry.storage.faults import BlockDamaged, DagInvalid
from outcry.storage.ipfs.dag import links

_PAGE_BLOCKS: Final = 32  # read at once
_PAGE_ROWS: Final = 1_000  # read at once

_HEIGHT: Final = "SELECT height FROM heights WHERE block = ?1 OR batch = ?1"
_NAMED: Final = """
SELECT {key}, {cid}, EXISTS(SELECT 1 FROM blocks WHERE blocks.cid = {table}.{cid})
FROM {table} WHERE {where} AND {key} > ? ORDER BY {key} LIMIT ?
"""

Wrong = Literal["damaged", "missing", "unlinked"]


@dataclass(frozen=True, slots=True)
class Finding:
    """A block that has failed verification.

    It is "damaged" when its bytes are not what its CID names, "missing" when it is not there, and
    "unlinked" when it does not follow on the height before. `height` is None for a block that is
    not the chain's.
    """

    wrong: Wrong
    cid: bytes
    height: int | None


def verify(
    readers: Readers, blocks: StoredBlocks, progress: Callable[[int], None]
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
    yield from _check_chain(readers, blocks, lambda count: progress(read + count))
    yield from _missing(readers, "chat", "position", "cid")
    for (pin,) in _rows(readers, "SELECT id FROM pins WHERE name IS NOT NULL"):
        yield from _missing(readers, "holds", "cid", "cid", where=f"pin = {pin}")


def _check_chain(
    readers: Readers, blocks: StoredBlocks, progress: Callable[[int], None]
) -> Iterator[Finding]:
    select = """SELECT now.height, now.block, now.batch, before.block, before.batch
        FROM heights AS now LEFT JOIN heights AS before ON before.height = now.height - 1
        WHERE now.height > ? ORDER BY now.height LIMIT ?"""
    height, read = -1, 0
    while page := _rows(readers, select, height, _PAGE_BLOCKS):
        for height, block, batch, block_before, batch_before in page:
            for cid, wanted in (block, {block_before}), (batch, {block, batch_before}):
                wrong = _defect(blocks, cid, wanted - {None})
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
