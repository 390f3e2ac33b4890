"""Pins: names for roots, below which every block is kept; and removing what nobody keeps.

    with index.pins.draft() as draft:          # nothing of it is removed while it is written
        draft.put_many(blocks)
        draft.keep("report", root)             # all that the root leads to; one name, one root
    index.pins.unpin("report")
    for freed in index.pins.collect():         # short transactions: others go on writing
        ...

A block may be held by several pins, and goes with the last of them. A chat message keeps its
block without a pin, and the chain is in segments. Dying in the middle of anything here
leaves blocks that the next `collect` removes, never a name for half a graph.

A block that is being written is held by a draft, because nothing leads to it before the root is
there. Marking all that is reachable and sweeping the rest would read the whole store each time, and
writers would have to stop meanwhile.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

import apsw

from outcry.primitives.runtime.closing import Closing
from outcry.primitives.text.human_text import is_harmless
from outcry.storage import _holds
from outcry.storage._database import Writer
from outcry.storage._holds import FOUND, LOOSE, NAMELESS, REACHED, WRITTEN
from outcry.storage._steps import Freed, in_steps
from outcry.storage.blockstore import Reading, SqliteBlockstore, release_block, write_blocks
from outcry.storage.faults import BlockMissing, PinUnknown, QueryInvalid
from outcry.storage.ipfs.dag import links
from outcry.storage.segments.files import Segments

PIN_NAME_CHARACTERS_MAX: Final = 200  # a longer name, or none: QueryInvalid
PINS_ITEMS_MAX: Final = 1_000_000  # more names: QueryInvalid
_PAGE_ROWS: Final = 256  # scanned between two reads
_TOTALS: Final = "SELECT coalesce(sum(pins), 0), coalesce(sum(bytes), 0) FROM pin_totals"
_NAMED: Final = f"{_TOTALS} WHERE folder != '{NAMELESS}'"
_LAST_CHARACTER: Final = chr(0x10FFFF)  # not printable: no name holds it


@dataclass(frozen=True, slots=True)
class Pin:
    """A name, its root, and what it holds; blocks that other pins hold too count for each."""

    name: str
    root: bytes
    blocks: int
    bytes: int


@dataclass(frozen=True, slots=True)
class PinStatistics:
    """Pins: names that keep blocks in the store.

    names           pins
    pinned_bytes    bytes of blocks that pins keep; a block that several pins keep counts for each
    loose_bytes     bytes of other blocks that came from outside
    bytes_max       the most that both may have together
    """

    names: int
    pinned_bytes: int
    loose_bytes: int
    bytes_max: int


class KnownPins:
    """The reading half of `Pins`."""

    def __init__(self, readers: Reading, bytes_max: int) -> None:
        self._readers = readers
        self._bytes_max = bytes_max

    def get(self, name: str) -> Pin | None:
        """The pin with this name, or None."""
        with self._readers.reading() as connection:
            row = connection.execute(
                "SELECT name, root, blocks, bytes FROM pins WHERE name = ?", (name,)
            ).fetchone()
        return None if row is None else Pin(*row)

    def of_root(self, root: bytes) -> list[Pin]:
        """The pins that have this root."""
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute(
                """SELECT name, root, blocks, bytes FROM pins
                WHERE id IN (SELECT pin FROM holds WHERE cid = ?1) AND root = ?1""",
                (root,),
            ).fetchall()
        return [Pin(*row) for row in rows]

    def all(self, beginning: str = "") -> list[Pin]:
        """Every pin whose name begins so, by name."""
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute(
                """SELECT name, root, blocks, bytes FROM pins WHERE name >= ? AND name < ?
                ORDER BY name""",
                (beginning, beginning + _LAST_CHARACTER),
            ).fetchall()
        return [Pin(*row) for row in rows]

    def statistics(self) -> PinStatistics:
        """What pins hold at this instant."""
        with self._readers.reading() as connection:
            row: Any = connection.execute(
                """SELECT count(name), coalesce(sum(bytes) FILTER (WHERE name IS NOT NULL), 0),
                    sum(bytes) FILTER (WHERE name IS NULL) FROM pins"""
            ).fetchone()
        names, pinned_bytes, loose_bytes = row
        return PinStatistics(names, pinned_bytes, loose_bytes, self._bytes_max)


class Pins(KnownPins):
    """The pins of one index. Threads may share it; one process has an index open for writing."""

    def __init__(
        self, writer: Writer, readers: Reading, bytes_max: int, segments: Segments
    ) -> None:
        """All pins together hold at most `bytes_max`, loose blocks included."""
        super().__init__(readers, bytes_max)
        self._writer = writer
        self._segments = segments
        self._drafts: set[int] = set()
        """Pins without a name that are being written. After a restart there are none."""

    def held(self, folder: str) -> tuple[int, int]:
        """How many pins a folder such as "file/" has, and the bytes that they hold."""
        with self._readers.reading() as connection:
            names, size = connection.execute(f"{_TOTALS} WHERE folder = ?", (folder,)).get
        return names, size

    def statistics(self) -> PinStatistics:
        """What pins hold, by their totals: only an index that was opened for writing has those."""
        with self._readers.reading() as connection:
            names, size = connection.execute(_NAMED).get
        return PinStatistics(names, size, self.held(NAMELESS)[1], self._bytes_max)

    def draft(self) -> "Draft":
        """A store whose blocks nobody removes before it is closed. Use it in a `with`."""
        with self._writer.transaction() as connection:
            connection.execute("INSERT INTO pins VALUES(NULL, NULL, NULL, 0, 0)")
            pin = connection.last_insert_rowid()
            self._drafts.add(pin)
        return Draft(
            self._writer, self._readers, self._bytes_max, pin, self._drafts, self._segments
        )

    def pin(self, name: str, root: bytes) -> Pin:
        """Keep all that `root` leads to; it is here already. A name that has another root moves.

        Errors: `BlockMissing`, `BlockDamaged`, `DagInvalid`, `PinsFull`, `QueryInvalid`.
        """
        known = self.get(name)
        if known is not None and known.root == root:
            return known
        with self.draft() as draft:
            return draft.keep(name, root)

    def unpin(self, name: str) -> None:
        """Forget a name. Its blocks stay until the next `collect`.

        Errors: `PinUnknown`.
        """
        with self._writer.transaction() as connection:
            _forget(connection, name)
            if not connection.changes():
                raise PinUnknown(name)

    def rename(self, pin: Pin, name: str | None) -> None:
        """Give a pin the name that another one may have, or with None forget it.

        Errors: `PinUnknown` if its name no longer has its root.
        """
        with self._writer.transaction(is_flushed=False) as connection:
            if name is not None:
                _forget(connection, name)
            connection.execute(
                "UPDATE pins SET name = ?, root = ? WHERE name = ? AND root = ?",
                (name, name and pin.root, pin.name, pin.root),
            )
            if not connection.changes():
                raise PinUnknown(pin.name)

    def collect(self) -> Iterator[Freed]:
        """Remove blocks that nobody keeps, step by step; what each step freed.

        Blocks that come meanwhile may stay for the next time.
        """
        return in_steps(self._writer, self._collect)

    def _collect(self, connection: apsw.Connection) -> Iterator[Freed]:
        """Dissolve the pins without a name, one after the other; only a draft can get one yet."""
        next_one = "SELECT min(id) FROM pins WHERE name IS NULL AND id > ?"
        pin = -1
        while (pin := connection.execute(next_one, (pin,)).get) is not None:
            if pin not in self._drafts:
                yield from _release(connection, pin, (WRITTEN, FOUND, REACHED))
                connection.execute("DELETE FROM pins WHERE id = ? AND id != ?", (pin, LOOSE))
            yield Freed()


class Draft(Closing, SqliteBlockstore):
    """A pin under construction: blocks that have no name yet.

    Without `keep` they are nobody's once this is closed.
    """

    def __init__(
        self,
        writer: Writer,
        readers: Reading,
        bytes_max: int,
        pin: int,
        drafts: set[int],
        segments: Segments | None,
    ) -> None:
        """Use `Pins.draft`."""
        super().__init__(writer, readers, bytes_max, pin, segments)
        self._drafts = drafts

    def close(self) -> None:
        """Let go of what has no name yet."""
        self._drafts.discard(self._pin)

    def has(self, cid: bytes) -> bool:
        """Whether this draft holds the block; one that is merely here could be removed."""
        with self._readers.reading() as connection:
            found = connection.execute(
                "SELECT 1 FROM holds WHERE pin = ? AND cid = ?", (self._pin, cid)
            ).get
        return found is not None

    def keep(self, name: str, root: bytes) -> Pin:
        """Name `root`, and keep all that it leads to, however it got here. The draft is closed.

        A name that has another root lets go of it in the same instant.
        Errors: those of `Pins.pin`; then nothing has that name which had it not before.
        """
        if not 0 < len(name) <= PIN_NAME_CHARACTERS_MAX or not is_harmless(name):
            raise QueryInvalid(
                f"a pin cannot have this name; choose 1 to {PIN_NAME_CHARACTERS_MAX} printable "
                "characters"
            )
        for _ in in_steps(self._writer, lambda connection: self._reach(connection, root)):
            pass
        with self._writer.transaction() as connection:
            _forget(connection, name)
            connection.execute(
                "UPDATE pins SET name = ?, root = ? WHERE id = ?", (name, root, self._pin)
            )
            if connection.execute(_NAMED).get[0] > PINS_ITEMS_MAX:
                raise QueryInvalid(f"a node has at most {PINS_ITEMS_MAX} pins; remove one first")
            kept: Any = connection.execute(
                "SELECT name, root, blocks, bytes FROM pins WHERE id = ?", (self._pin,)
            ).fetchone()
        self.close()
        return Pin(*kept)

    def put_many(self, blocks: Sequence[tuple[bytes, bytes]]) -> None:
        """See `Blockstore.put_many`. A draft that is closed takes nothing: ValueError."""
        if self._pin not in self._drafts:
            raise ValueError("this draft is closed")
        super().put_many(blocks)

    def _reach(self, connection: apsw.Connection, root: bytes) -> Iterator[Freed]:
        """Hold all that `root` leads to, then let go of all else.

        What is still to be visited is in the table: graphs of any size and shape fit.
        """
        _find(connection, self._pin, root)
        while page := _found(connection, self._pin):
            for cid in page:
                for link in self._look_at(connection, cid):
                    _find(connection, self._pin, link)
                    yield Freed()
                yield Freed()
        yield from _release(connection, self._pin, (WRITTEN,))

    def _look_at(self, connection: apsw.Connection, cid: bytes) -> list[bytes]:
        """Count a block below the root; what it links to.

        Errors: `BlockMissing`, `BlockDamaged`, `DagInvalid`, `PinsFull`.
        """
        data = self._read(connection, cid)
        if data is None:
            raise BlockMissing(cid)
        if self._segments and self._segments.has(connection, cid):
            write_blocks(connection, [(cid, data)])  # the pin outlives the segment
        is_counted = connection.execute(
            "SELECT bytes IS NOT NULL FROM holds WHERE pin = ? AND cid = ?", (self._pin, cid)
        ).get
        connection.execute(
            "UPDATE holds SET bytes = ?, state = ? WHERE pin = ? AND cid = ?",
            (len(data), REACHED, self._pin, cid),
        )
        if not is_counted:
            _holds.charge(connection, self._pin, 1, len(data))
            _holds.check_room(connection, self._pinned_bytes_max)
        return links(cid, data)


def _forget(connection: apsw.Connection, name: str) -> None:
    """Take a pin's name away: `Pins.collect` does the rest."""
    connection.execute("UPDATE pins SET name = NULL, root = NULL WHERE name = ?", (name,))


def _find(connection: apsw.Connection, pin: int, cid: bytes) -> None:
    """Hold a block that is still to be visited, unless it was before."""
    connection.execute(
        """INSERT INTO holds VALUES(?, ?, NULL, ?)
        ON CONFLICT DO UPDATE SET state = excluded.state WHERE state = ?""",
        (pin, cid, FOUND, WRITTEN),
    )


def _found(connection: apsw.Connection, pin: int) -> list[bytes]:
    """Some blocks that are still to be visited."""
    rows: list[Any] = connection.execute(
        f"SELECT cid FROM holds WHERE pin = ? AND state = {FOUND} LIMIT ?", (pin, _PAGE_ROWS)
    ).fetchall()
    return [cid for (cid,) in rows]


def _release(connection: apsw.Connection, pin: int, states: Collection[int]) -> Iterator[Freed]:
    """Let a pin go of its blocks in these states, and remove those that nothing else keeps."""
    last = b""
    while True:
        page: list[Any] = connection.execute(
            """SELECT cid, state, coalesce(bytes, 0), bytes IS NOT NULL FROM holds
            WHERE pin = ? AND cid > ? ORDER BY cid LIMIT ?""",
            (pin, last, _PAGE_ROWS),
        ).fetchall()
        if not page:
            return
        for last, state, size, count in page:
            if state in states:
                connection.execute("DELETE FROM holds WHERE pin = ? AND cid = ?", (pin, last))
                if connection.changes():  # else another collection was here meanwhile
                    _holds.charge(connection, pin, -count, -size)
                    yield release_block(connection, last)
            yield Freed()
