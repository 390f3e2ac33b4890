"""The SQL for references that keep a block: pins hold blocks, and chat names them.

Every block is kept by somebody, or some pin without a name holds it and `storage.pins` will remove
it. So code that writes a block says in the same transaction who wants it, and code that releases
one removes it then and there if nobody else does.
"""

from collections.abc import Iterable
from typing import Final

import apsw

from outcry.storage.faults import PinsFull

LOOSE: Final = 0  # the pin that holds what was put without one
PINNED_BYTES_MAX: Final = 68_719_476_736  # default; more in all pins together: PinsFull

WRITTEN: Final = 0  # put for this pin
FOUND: Final = 1  # linked from a block below its root, and to be visited
REACHED: Final = 2  # below its root, and so is all that it links to

# A pin's number is never used again: a collection may still be at the one that had it.
PIN_TABLES: Final = """
CREATE TABLE pins(
    id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE, root BLOB,
    blocks INTEGER NOT NULL, bytes INTEGER NOT NULL
) STRICT;
INSERT INTO pins VALUES(0, NULL, NULL, 0, 0);
CREATE TABLE holds(
    pin INTEGER NOT NULL, cid BLOB NOT NULL, bytes INTEGER, state INTEGER NOT NULL,
    PRIMARY KEY(pin, cid)
) STRICT, WITHOUT ROWID;
CREATE INDEX holds_of_block ON holds(cid);
CREATE INDEX holds_found ON holds(pin, cid) WHERE state = 1;
"""

NAMELESS: Final = "-"  # the folder of pins without a name; others are named up to their first slash


def _add_to_totals(rows: str) -> str:
    """The SQL that adds rows of (name, pins, bytes) to the totals of their folders."""
    return f"""INSERT INTO pin_totals
    SELECT coalesce(substr(name, 1, instr(name, '/')), '{NAMELESS}'), pins, bytes FROM ({rows})
    WHERE true
    ON CONFLICT DO UPDATE SET pins = pins + excluded.pins, bytes = bytes + excluded.bytes;"""


_CAME: Final = _add_to_totals("SELECT new.name AS name, 1 AS pins, new.bytes AS bytes")
_WENT: Final = _add_to_totals("SELECT old.name AS name, -1 AS pins, -old.bytes AS bytes")
PIN_TOTALS: Final = f"""
CREATE TABLE pin_totals(
    folder TEXT PRIMARY KEY, pins INTEGER NOT NULL, bytes INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
{_add_to_totals("SELECT name, 1 AS pins, bytes FROM pins")}
CREATE TRIGGER pin_came AFTER INSERT ON pins BEGIN {_CAME} END;
CREATE TRIGGER pin_changed AFTER UPDATE ON pins BEGIN {_WENT} {_CAME} END;
CREATE TRIGGER pin_went AFTER DELETE ON pins BEGIN {_WENT} END;
"""

_IS_KEPT: Final = """
SELECT EXISTS(SELECT 1 FROM holds WHERE cid = ?1) OR EXISTS(SELECT 1 FROM chat WHERE cid = ?1)
"""
_SEGMENT_LACKS: Final = """
SELECT EXISTS(SELECT 1 FROM heights JOIN locations USING(height)
    WHERE block = ?1 AND block_at = batch_at OR batch = ?1 AND batch_at = end_at)
"""


def hold(
    connection: apsw.Connection, pin: int, blocks: Iterable[tuple[bytes, bytes]], bytes_max: int
) -> None:
    """Let a pin hold blocks that are being written.

    Errors: `PinsFull`.
    """
    for cid, data in blocks:
        connection.execute(
            "INSERT OR IGNORE INTO holds VALUES(?, ?, ?, ?)", (pin, cid, len(data), WRITTEN)
        )
        if connection.changes():
            charge(connection, pin, 1, len(data))
    check_room(connection, bytes_max)


def charge(connection: apsw.Connection, pin: int, blocks: int, size: int) -> None:
    """Count what a pin holds more, or less."""
    connection.execute(
        "UPDATE pins SET blocks = blocks + ?, bytes = bytes + ? WHERE id = ?", (blocks, size, pin)
    )


def check_room(connection: apsw.Connection, bytes_max: int) -> None:
    """Raise `PinsFull` if the total size of all pins exceeds `bytes_max`."""
    if connection.execute("SELECT sum(bytes) FROM pin_totals").get > bytes_max:
        raise PinsFull(bytes_max)


def is_kept(connection: apsw.Connection, cid: bytes) -> bool:
    """Whether a pin holds the block, or a chat message names it, or the chain has no other copy.

    Blocks that were damaged when release 0.4.0 converted the index never get into a segment.
    """
    return any(connection.execute(select, (cid,)).get for select in (_IS_KEPT, _SEGMENT_LACKS))
