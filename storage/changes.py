"""A change log of added and removed blocks, for a mirror that keeps a copy of all of them.

    for _ in index.changes.follow(keeper): ...     # a list of all blocks, in short transactions
    for change in index.changes.first(count): ...  # look what the store holds now; tell the keeper
    index.changes.done(positions)

The database notes changes by itself, in the transaction that makes them: the writer of blocks,
a node or a command while it is stopped, neither knows of a copy nor waits for it. A change says
only that a block has to be checked, so carrying one out twice is as good as once, and after any
crash nothing is missing. An index that nobody follows has none of this.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

import apsw

from outcry.primitives.ipfs.cid import CID_BYTES
from outcry.storage._database import Writer
from outcry.storage._steps import Freed, in_steps
from outcry.storage.blockstore import CIDS_AFTER, Reading

_KEEPER: Final = "changes.keeper"  # the mark that says who is followed
_PAGE_ROWS: Final = 1_000  # listed between two looks at the clock

_BEGIN: Final = """
CREATE TABLE IF NOT EXISTS changes(
    position INTEGER PRIMARY KEY AUTOINCREMENT, cid BLOB NOT NULL
) STRICT;
CREATE TABLE IF NOT EXISTS groups(root BLOB PRIMARY KEY, cids BLOB NOT NULL) STRICT, WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS block_came AFTER INSERT ON blocks
    BEGIN INSERT INTO changes(cid) VALUES(new.cid); END;
CREATE TRIGGER IF NOT EXISTS block_mended AFTER UPDATE ON blocks
    BEGIN INSERT INTO changes(cid) VALUES(new.cid); END;
CREATE TRIGGER IF NOT EXISTS block_went AFTER DELETE ON blocks
    BEGIN INSERT INTO changes(cid) VALUES(old.cid); END;
CREATE TRIGGER IF NOT EXISTS height_came AFTER INSERT ON heights
    BEGIN INSERT INTO changes(cid) VALUES(new.batch), (new.block); END;
CREATE TRIGGER IF NOT EXISTS height_went AFTER DELETE ON heights
    BEGIN INSERT INTO changes(cid) VALUES(old.block), (old.batch); END;
DELETE FROM changes;
DELETE FROM groups;
"""
_END: Final = """
DROP TRIGGER IF EXISTS height_came;
DROP TRIGGER IF EXISTS height_went;
DROP TRIGGER IF EXISTS block_came;
DROP TRIGGER IF EXISTS block_mended;
DROP TRIGGER IF EXISTS block_went;
DROP TABLE IF EXISTS changes;
DROP TABLE IF EXISTS groups;
"""
_BLOCKS: Final = "SELECT sum(value) FROM totals WHERE name IN ('blocks', 'segment_blocks')"
# Positions have hardly any gaps, and counting would read the whole list.
_LENGTH: Final = """
SELECT coalesce((SELECT max(position) FROM changes) - (SELECT min(position) FROM changes) + 1, 0)
"""


class Change(NamedTuple):
    """A block that came, went or was mended; `position` is its place in the list."""

    position: int
    cid: bytes


class Changes:
    """The changes of one index, for one keeper at a time."""

    def __init__(self, writer: Writer, readers: Reading) -> None:
        """Use `Index.changes`."""
        self._writer = writer
        self._readers = readers

    @property
    def keeper(self) -> str | None:
        """Who is followed."""
        with self._readers.reading() as connection:
            name = connection.execute("SELECT value FROM marks WHERE name = ?", (_KEEPER,)).get
        return None if name is None else bytes(name).decode()

    def follow(self, keeper: str) -> Iterator[Freed]:
        """Note changes from now on, beginning with every block that is here, step by step.

        Nothing happens for the one who is followed already. Cut short, it begins again next time.
        """
        return in_steps(self._writer, lambda connection: _follow(connection, keeper))

    def forget(self) -> None:
        """Note changes no more, and drop those that were noted."""
        with self._writer.transaction() as connection:
            connection.execute(_END)
            connection.execute("DELETE FROM marks WHERE name = ?", (_KEEPER,))

    def first(self, count: int) -> list[Change]:
        """At most `count` changes, in their order."""
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute(
                "SELECT position, cid FROM changes ORDER BY position LIMIT ?", (count,)
            ).fetchall()
        return [Change(*row) for row in rows]

    def done(self, changes: Sequence[Change], put_off: Sequence[Change] = ()) -> None:
        """Strike these off the list; those in `put_off` come again, after all others."""
        with self._writer.transaction() as connection:
            connection.executemany(
                "DELETE FROM changes WHERE position = ?",
                ((change.position,) for change in (*changes, *put_off)),
            )
            _note(connection, [change.cid for change in put_off])

    def note_mended(self, cid: bytes) -> None:
        """Note a block that was written again in its segment, where no trigger sees it."""
        if self.keeper is not None:
            with self._writer.transaction() as connection:
                _note(connection, [cid])

    def waiting(self) -> int:
        """How long the list is; as long as nobody is followed, how many blocks there are."""
        with self._readers.reading() as connection:
            followed = connection.execute("SELECT 1 FROM marks WHERE name = ?", (_KEEPER,)).get
            count: int = connection.execute(_LENGTH if followed else _BLOCKS).get
        return count

    def compare(self, groups: Mapping[bytes, Sequence[bytes]]) -> None:
        """Note what came and went of blocks that lie outside of the database.

        groups: the CIDs of all of them, in groups that come and go as a whole, by their root
        """
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute("SELECT root, cids FROM groups").fetchall()
        known: dict[bytes, bytes] = dict(rows)
        if known.keys() == groups.keys():
            return
        with self._writer.transaction() as connection:
            for root in groups.keys() - known.keys():
                connection.execute(
                    "INSERT INTO groups VALUES(?, ?)", (root, b"".join(groups[root]))
                )
                _note(connection, groups[root])
            for root in known.keys() - groups.keys():
                connection.execute("DELETE FROM groups WHERE root = ?", (root,))
                starts = range(0, len(known[root]), CID_BYTES)
                _note(connection, [known[root][at : at + CID_BYTES] for at in starts])


def _note(connection: apsw.Connection, cids: Sequence[bytes]) -> None:
    connection.executemany("INSERT INTO changes(cid) VALUES(?)", ((cid,) for cid in cids))


def _follow(connection: apsw.Connection, keeper: str) -> Iterator[Freed]:
    mark = connection.execute("SELECT value FROM marks WHERE name = ?", (_KEEPER,)).get
    if mark == keeper.encode():
        return
    connection.execute("DELETE FROM marks WHERE name = ?", (_KEEPER,))
    connection.execute(_BEGIN)
    last = b""
    while True:
        page: list[Any] = connection.execute(CIDS_AFTER, (last, _PAGE_ROWS)).fetchall()
        if not page:
            break
        last = page[-1][0]
        _note(connection, [cid for (cid,) in page])
        yield Freed()
    connection.execute("INSERT INTO marks VALUES(?, ?)", (_KEEPER, keeper.encode()))
