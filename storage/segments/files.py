"""The segment files of an index, and their offset table in `index.db`.

Every method takes a connection to that database, and those that write need a transaction. An entry
is flushed before the transaction that locates it commits. So that commit need not wait for the
disk: `unlocated` finds the entries that a power cut has removed from the table.
"""

import errno
import re
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from functools import lru_cache
from itertools import accumulate, count, groupby, pairwise
from operator import attrgetter
from pathlib import Path
from typing import Any, Final, NamedTuple

import apsw

from outcry.primitives.ipfs import varint
from outcry.primitives.ipfs.cid import CID_BYTES
from outcry.storage._bulk import execute_rows
from outcry.storage._database import named_faults
from outcry.storage._steps import Freed
from outcry.storage.faults import BlockDamaged, SegmentDamaged, StorageUnusable, disk_fault
from outcry.storage.medium import File, Medium
from outcry.storage.rows import BlockRow
from outcry.storage.segments.entries import (
    Entry,
    EntryDamaged,
    StoredRows,
    header,
    read_entry,
    read_rows,
    read_section,
    section,
)

SEGMENT_BYTES: Final = 32 << 20  # a segment that has this size is closed, and the next one begins
SEGMENTS_SUFFIX: Final = "-segments"  # of the folder, after the name of the index
NOTED_HEIGHTS_MAX: Final = 256  # with more, some damage is forgotten until it is read again

SEGMENT_TABLES: Final = """
CREATE TABLE segments(first INTEGER PRIMARY KEY, header BLOB NOT NULL) STRICT;
CREATE TABLE locations(
    height INTEGER PRIMARY KEY, segment INTEGER NOT NULL, rows_at INTEGER NOT NULL,
    block_at INTEGER NOT NULL, batch_at INTEGER NOT NULL, end_at INTEGER NOT NULL,
    bytes INTEGER NOT NULL
) STRICT;
INSERT INTO totals VALUES('segment_blocks', 0), ('segment_block_bytes', 0), ('segment_bytes', 0);
"""
_SECTION: Final = """
SELECT height, segment, block_at, batch_at FROM heights JOIN locations USING(height)
    WHERE block = ?1 AND block_at < batch_at
UNION ALL SELECT height, segment, batch_at, end_at FROM heights JOIN locations USING(height)
    WHERE batch = ?1 AND batch_at < end_at
LIMIT 1
"""
_TAIL: Final = """
SELECT first, coalesce(height + 1, first), coalesce(end_at, length(header)), header FROM segments
LEFT JOIN locations ON segment = first AND height = (SELECT max(height) FROM locations)
ORDER BY first DESC LIMIT 1
"""
_ADD_TO_TOTALS: Final = """
UPDATE OR FAIL totals SET value = value
    + CASE name WHEN 'segment_blocks' THEN ? WHEN 'segment_block_bytes' THEN ? ELSE ? END
WHERE name GLOB 'segment_*'
"""


class Location(NamedTuple):
    """The offsets of a height's sections in the segment that begins with the height `segment`.

    `bytes` is the size of its block and its batch.
    """

    height: int
    segment: int
    rows_at: int
    block_at: int
    batch_at: int
    end_at: int
    bytes: int

    @property
    def blocks(self) -> int:
        """How many of its block and its batch the entry has."""
        return (self.block_at < self.batch_at) + (self.batch_at < self.end_at)


class Damage(NamedTuple):
    """What is damaged or missing of one height.

    `cids` are those of its block and its batch. The rows of a segment's first height include the
    file's header.
    """

    row: BlockRow
    cids: tuple[bytes, ...]
    has_bad_rows: bool


class Tail(NamedTuple):
    """The newest segment, and the height and offset of its next entry."""

    segment: int
    height: int
    offset: int
    header: bytes

    @property
    def has_room(self) -> bool:
        """Whether the segment takes further entries. Otherwise `begin` another one."""
        return self.height > self.segment and self.offset < SEGMENT_BYTES


class Segments:
    """The segments of the index at `path`. No file stays open, and threads may share this.

    Errors of every method: `DiskFull`, `StorageUnusable`.
    """

    def __init__(self, path: Path, medium: Medium) -> None:
        self.folder = Path(f"{path}{SEGMENTS_SUFFIX}")
        self._medium = medium
        self.damaged: set[int] = set()
        """The heights that could not be read. A repair removes its height from this set."""

    def note_damage(self, height: int) -> None:
        """Add a height to `damaged`."""
        if len(self.damaged) >= NOTED_HEIGHTS_MAX:
            self.damaged.pop()
        self.damaged.add(height)

    def path(self, segment: int) -> Path:
        """Return the file of the segment that begins with this height."""
        return _path(self.folder, segment)

    def has(self, connection: apsw.Connection, cid: bytes) -> bool:
        """Whether this is the block or the batch of a stored height."""
        return bool(connection.execute(_SECTION, (cid,)).fetchall())

    def get(self, connection: apsw.Connection, cid: bytes) -> bytes | None:
        """Return the block or the batch of a stored height. Errors: `BlockDamaged`."""
        if (place := connection.execute(_SECTION, (cid,)).get) is None:
            return None
        height, segment, start, end = place
        with suppress(EntryDamaged):
            found, data, _ = read_section(next(self._read(segment, [(start, end)])))
            if found == cid:
                return data
        if connection.execute(_SECTION, (cid,)).get == place:
            self.note_damage(height)
            raise BlockDamaged(cid, height)
        return self.get(connection, cid)  # pruned just now; a later height may have the same batch

    def locations(self, connection: apsw.Connection, first: int, last: int) -> list[Location]:
        """Return where the stored heights from `first` to `last` are."""
        select = "SELECT * FROM locations WHERE height BETWEEN ? AND ? ORDER BY height"
        return list(map(Location._make, connection.execute(select, (first, last))))

    def rows(self, locations: Sequence[Location]) -> Iterator[StoredRows]:
        """Read the rows of these heights. Errors: `SegmentDamaged`, also for a pruned one."""
        for segment, group in groupby(locations, attrgetter("segment")):
            spans = {one.height: (one.rows_at, one.block_at) for one in group}
            for height, data in zip(spans, self._read(segment, [*spans.values()]), strict=True):
                try:
                    yield read_rows(data, 0, height)[0]
                except EntryDamaged:
                    self.note_damage(height)
                    raise SegmentDamaged(self.path(segment), height) from None

    def tail(self, connection: apsw.Connection) -> Tail | None:
        """Return the end of the newest segment, if there is one."""
        row: Any = connection.execute(_TAIL).get
        return None if row is None else Tail(*row)

    def begin(self, connection: apsw.Connection, height: int, first: Entry) -> Tail:
        """Start a segment for this entry. Flush the transaction before appending to it."""
        tail = self.tail(connection)
        if tail is not None and tail.height == tail.segment:  # a first block that never came
            self._remove(connection, tail.segment)
        start = header(read_section(first.rows)[0])
        connection.execute("INSERT INTO segments VALUES(?, ?)", (height, start))
        return Tail(height, height, len(start), start)

    def append(self, connection: apsw.Connection, tail: Tail, entries: Sequence[Entry]) -> None:
        """Write the entries of the next heights to the newest segment, and flush it."""
        end, locations = tail.offset, []
        for height, entry in enumerate(entries, tail.height):
            rows_at, block_at, batch_at, end = accumulate(map(len, entry), initial=end)
            size = sum(varint.decode(part, 0)[0] - CID_BYTES for part in entry[1:] if part)
            locations.append(Location(height, tail.segment, rows_at, block_at, batch_at, end, size))
        execute_rows(connection, "INSERT OR FAIL INTO locations {rows}", locations)
        blocks, size = sum(one.blocks for one in locations), sum(one.bytes for one in locations)
        connection.execute(_ADD_TO_TOTALS, (blocks, size, end - tail.offset))
        is_new = tail.height == tail.segment
        with self._writing(tail.segment, is_new=is_new) as file:
            if is_new:
                file.write(0, tail.header)
            file.write(tail.offset, b"".join(part for entry in entries for part in entry))
            if file.size() > end:  # what an interrupted write has left
                file.truncate(end)

    def unlocated(self, connection: apsw.Connection) -> list[tuple[StoredRows, Entry]]:
        """Return the whole entries that follow the newest height of the offset table."""
        tail, found = self.tail(connection), list[tuple[StoredRows, Entry]]()
        if tail is None:
            return found
        data, at = next(self._read(tail.segment, [(tail.offset, None)])), 0
        with suppress(EntryDamaged):
            for height in count(tail.height):
                found.append(read_entry(data, at, height))
                at += sum(map(len, found[-1][1]))
        return found

    def later(self, connection: apsw.Connection) -> list[int]:
        """Return the segments in the folder that begin after the newest one of the offset table."""
        tail = self.tail(connection)
        with file_faults(self.folder):
            names = self._medium.names(self.folder)
        found = (int(Path(name).stem) for name in names if re.fullmatch(r"\d{12}\.car", name))
        return sorted(segment for segment in found if tail is None or segment > tail.segment)

    def continuation(self, connection: apsw.Connection, segment: int) -> Entry | None:
        """Return the first entry of a `later` segment, if it is whole and has the next height."""
        tail = self.tail(connection)
        if tail is not None and tail.height == segment:
            data = next(self._read(segment, [(len(tail.header), None)]))
            with suppress(EntryDamaged):
                return read_entry(data, 0, segment)[1]
        return None

    def inspect(self, at: Location, row: BlockRow) -> Damage | None:
        """Read all sections of a height, and return what is wrong with them."""
        is_first = at.height == at.segment
        offsets = 0 if is_first else at.rows_at, at.rows_at, at.block_at, at.batch_at, at.end_at
        spans = list(pairwise(offsets))
        file_header, rows, *blocks = self._read(at.segment, spans)
        cids = tuple(
            cid
            for cid, data, (start, end) in zip(
                (row.block, row.batch), blocks, spans[2:], strict=True
            )
            if start < end and not _is_block(data, cid)
        )
        has_bad_rows = not _are_rows(rows, row, file_header if is_first else None)
        return Damage(row, cids, has_bad_rows) if cids or has_bad_rows else None

    def mend(self, connection: apsw.Connection, cid: bytes, data: bytes) -> None:
        """Write a verified block again if a segment has it, and it is damaged there."""
        if (place := connection.execute(_SECTION, (cid,)).get) is not None:
            _, segment, start, end = place
            if len(whole := section(cid, data)) == end - start:
                self._overwrite(segment, start, whole)

    def intact_rows(self, at: Location, row: BlockRow) -> bytes | None:
        """Return the sections with the rows of a height, or None if they are damaged."""
        [data] = self._read(at.segment, [(at.rows_at, at.block_at)])
        return data if _are_rows(data, row, None) else None

    def mend_rows(self, at: Location, rows: bytes) -> None:
        """Write the rows of a height again, with the header if they are their segment's root."""
        assert len(rows) == at.block_at - at.rows_at
        self._overwrite(at.segment, at.rows_at, rows)
        if at.height == at.segment:
            self._overwrite(at.segment, 0, header(read_section(rows)[0]))

    def _overwrite(self, segment: int, offset: int, data: bytes) -> None:
        if list(self._read(segment, [(offset, offset + len(data))])) != [data]:
            with self._writing(segment, is_new=not self._medium.exists(self.path(segment))) as file:
                file.write(offset, data)

    def forget(self, connection: apsw.Connection, below: int) -> Freed:
        """Remove the heights before `below` from the offset table."""
        select = """SELECT coalesce(sum((block_at < batch_at) + (batch_at < end_at)), 0),
            coalesce(sum(bytes), 0), coalesce(sum(end_at - rows_at), 0)
            FROM locations WHERE height < ?"""
        blocks, size, stored = connection.execute(select, (below,)).get
        connection.execute("DELETE FROM locations WHERE height < ?", (below,))
        connection.execute(_ADD_TO_TOTALS, (-blocks, -size, -stored))
        return Freed(blocks=blocks, bytes=size)

    def remove_unused(self, connection: apsw.Connection) -> Iterator[Freed]:
        """Delete the files whose heights were all forgotten in a flushed transaction."""
        select = """SELECT min(first) FROM segments WHERE first < coalesce(
            (SELECT segment FROM locations ORDER BY height LIMIT 1), first + 1)"""
        while (segment := connection.execute(select).get) is not None:
            self._remove(connection, segment)
            yield Freed()

    def size(self, connection: apsw.Connection) -> int:
        """Return the bytes of all segments, apart from their headers."""
        found: int = connection.execute(
            """SELECT value + coalesce((SELECT rows_at FROM locations ORDER BY height LIMIT 1), 0)
            FROM totals WHERE name = 'segment_bytes'"""
        ).get
        return found

    def _remove(self, connection: apsw.Connection, segment: int) -> None:
        with file_faults(self.path(segment)):
            self._medium.remove(self.path(segment))
        connection.execute("DELETE FROM segments WHERE first = ?", (segment,))

    def _read(self, segment: int, spans: Sequence[tuple[int, int | None]]) -> Iterator[bytes]:
        """Read spans of a file, as far as it has them. One without an end takes the rest."""
        with file_faults(self.path(segment)):
            try:
                file = self._medium.open_file(self.path(segment), is_writable=False)
            except FileNotFoundError:
                yield from (b"" for _ in spans)
                return
            with closing(file):
                for start, end in spans:
                    if end is None:
                        yield file.read(start, max(0, file.size() - start))
                    else:
                        yield _read_span(file, start, end)

    @contextmanager
    def _writing(self, segment: int, *, is_new: bool) -> Iterator[File]:
        """Open or create a file, and flush it afterwards, with its name if it `is_new`."""
        path = self.path(segment)
        with file_faults(path), closing(self._medium.open_file(path, is_writable=True)) as file:
            yield file
            file.sync()
            if is_new:
                self._medium.sync_directory(self.folder)
                self._medium.sync_directory(self.folder.parent)


@lru_cache
def _path(folder: Path, segment: int) -> Path:
    return folder / f"{segment:012}.car"


def _read_span(file: File, start: int, end: int) -> bytes:
    """An unreadable sector counts as damage, because a disk replaces it when it is written."""
    try:
        return file.read(start, end - start)
    except OSError as error:
        if error.errno != errno.EIO:
            raise
        return b""


def _is_block(data: bytes, cid: bytes) -> bool:
    with suppress(EntryDamaged):
        return read_section(data)[0] == cid
    return False


def _are_rows(data: bytes, row: BlockRow, file_header: bytes | None) -> bool:
    with suppress(EntryDamaged):
        is_root = file_header is None or file_header == header(read_section(data)[0])
        return is_root and read_rows(data, 0, row.height)[0].block == row
    return False


@contextmanager
def file_faults(path: Path) -> Iterator[None]:
    """Turn the errors of a medium into `DiskFull` or `StorageUnusable`."""
    try:
        with named_faults(path, StorageUnusable):  # a medium may be a VFS of SQLite
            yield
    except OSError as error:
        raise disk_fault(path, error) from error
