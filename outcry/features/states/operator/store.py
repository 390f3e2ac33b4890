"""An operator's orders and blocks in SQLite. Each change is on disk when its call returns.

There is no log to replay: a start reads the open orders and the blocks that are not committed.
A built block keeps its secrets, so it can be proved whenever the chain has it, even as void.
"""

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Final, NamedTuple

from msgspec.json import decode, encode

from outcry.features.states.api import FillState, StateFill, StateOrderState, StateOrderView
from outcry.features.states.operator.faults import OperatorDataUnusable
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.types.blocks import AuthorizedSlot, BuiltBlock
from outcry.features.states.types.ledger import HISTORY_PLACES
from outcry.features.states.types.slots import HEAD, pack
from outcry.storage import Writer
from outcry.storage.faults import StorageUnusable

FILE_BYTES_MAX: Final = 1 << 40  # a larger database counts as a full disk
FILLS_KEPT_S: Final = 7 * 86_400  # of final and void blocks, from their time on
SECRETS_KEPT_S: Final = 3 * 3_600  # of the same blocks, in case the chain is reorganised
PLACE_ORDERS_MAX: Final = 2  # of older orders at a place of the history, only fills are kept
VOID_ORDERS_MAX: Final = 100  # that an account's view lists

_FORMAT: Final = b"outcry/states/operator/1"
_TABLES: Final = """
CREATE TABLE IF NOT EXISTS notes (name PRIMARY KEY, value);
CREATE TABLE IF NOT EXISTS orders (
    serial INTEGER PRIMARY KEY, account, place, rank, lots, data, UNIQUE (account, place, rank));
CREATE INDEX IF NOT EXISTS open_orders ON orders (serial) WHERE lots > 0;
CREATE TABLE IF NOT EXISTS blocks (
    serial INTEGER PRIMARY KEY, number, state DEFAULT 'matched', time_s, slots, parent, hash);
CREATE UNIQUE INDEX IF NOT EXISTS standing ON blocks (number) WHERE state != 'void';
CREATE INDEX IF NOT EXISTS block_numbers ON blocks (number);
CREATE INDEX IF NOT EXISTS block_states ON blocks (state, time_s);
CREATE TABLE IF NOT EXISTS slots (block INTEGER, place, account, rank, data, UNIQUE (block, place));
CREATE INDEX IF NOT EXISTS fills ON slots (account, rank);
CREATE INDEX IF NOT EXISTS traders ON slots (block, account);
CREATE TABLE IF NOT EXISTS secrets (block INTEGER PRIMARY KEY, data);
"""
_VOID_DRAFTS: Final = "UPDATE blocks SET state = 'void' WHERE state = 'matched'"
_OLD: Final = "SELECT serial FROM blocks WHERE state IN ('final', 'void') AND time_s < ?"


class OwnBlock(NamedTuple):
    """A block of this operator. It has a `hash` once it is built, and the root of its `parent` in
    hex once that is. A void block's `number` is given again, but not its `serial`."""

    serial: int
    number: int
    state: FillState
    time_s: int
    slots: int
    parent: str | None
    hash: bytes | None


class OperatorStore:
    """The database of one operator of one state, which `identity` names.

    Errors: `OperatorDataUnusable`, `StorageUnusable`, `DiskFull`.
    """

    def __init__(self, path: Path, identity: bytes) -> None:
        try:
            self._writer = Writer(path, _damaged, FILE_BYTES_MAX, alone=True)
        except StorageUnusable as fault:
            if "is locked" not in fault.sentence:
                raise
            raise OperatorDataUnusable(f"another operator uses {path}; stop it first") from None
        self._write(_TABLES)
        if self.note("identity") not in (None, _FORMAT + identity):
            self.close()
            raise OperatorDataUnusable(f"{path} belongs to another state, wallet or release")
        self.set_note("identity", _FORMAT + identity)

    def close(self) -> None:
        """Close the file."""
        self._writer.close()

    def note(self, name: str) -> Any:
        """What `set_note` has stored, or None."""
        rows = self._read("SELECT value FROM notes WHERE name = ?", name)
        return rows[0][0] if rows else None

    def set_note(self, name: str, value: bytes | int) -> None:
        """Store a value by name."""
        self._write("REPLACE INTO notes VALUES (?, ?)", name, value)

    def save(self, orders: Iterable[TakenOrder], drafts: Mapping[BlockDraft, set[int]]) -> None:
        """Store what a sequencer has changed, all or nothing."""
        with self._writer.transaction() as database:
            for taken in orders:
                place = taken.order.account, taken.rank % HISTORY_PLACES
                database.execute(
                    "INSERT INTO orders VALUES (NULL, ?, ?, ?, ?, ?) "
                    "ON CONFLICT DO UPDATE SET lots = excluded.lots, data = excluded.data;"
                    "DELETE FROM orders WHERE serial IN (SELECT serial FROM orders "
                    "WHERE account = ? AND place = ? ORDER BY rank DESC LIMIT -1 OFFSET ?)",
                    (*place, taken.rank, taken.lots, encode(taken), *place, PLACE_ORDERS_MAX),
                )
            for draft, places in drafts.items():
                serial = database.execute(
                    "INSERT INTO blocks (number, time_s, slots) VALUES (?1, ?2, ?3) "
                    "ON CONFLICT DO UPDATE SET time_s = ?2, slots = ?3 RETURNING serial",
                    (draft.number, draft.time_s, len(draft.slots)),
                ).get
                for at in places:
                    one = draft.slots[at]
                    rank = one.slot.rank if one.slot.is_order else None
                    row = serial, at, one.slot.account, rank, encode(one)
                    database.execute("REPLACE INTO slots VALUES (?, ?, ?, ?, ?)", row)

    def begin(self, number: int, parent: int) -> None:
        """Store the empty draft of this number, unless there is one."""
        sql = "INSERT OR IGNORE INTO blocks (number, time_s, slots, parent) VALUES (?, 0, 0, ?)"
        self._write(sql, number, hex(parent))

    def save_built(self, block: OwnBlock, built: BuiltBlock) -> None:
        """Store a block before it is committed. An equal void one stays void."""
        name, root = built.block.hash(), hex(built.block.root)
        with self._writer.transaction() as database:
            run = database.execute
            run("UPDATE blocks SET hash = NULL WHERE number = ? AND hash = ?", (block.number, name))
            run("UPDATE blocks SET hash = ? WHERE serial = ?", (name, block.serial))
            run("UPDATE blocks SET parent = ? WHERE number = ?", (root, block.number + 1))
            run("INSERT INTO secrets VALUES (?, ?)", (block.serial, encode(built)))

    def set_states(self, states: Mapping[OwnBlock, FillState]) -> None:
        """Note how far blocks have come. If a void one is back, all drafts are void."""
        with self._writer.transaction() as database:
            for block in sorted(states, key=lambda block: block.state == "void"):
                if block.state == "void":
                    database.execute(_VOID_DRAFTS)
                sql = "UPDATE blocks SET state = ? WHERE serial = ?"
                database.execute(sql, (states[block], block.serial))

    def void_drafts(self) -> None:
        """Give up all blocks that are not committed."""
        self._write(_VOID_DRAFTS)

    def prune(self, now_s: int) -> None:
        """Forget old blocks."""
        self._write(
            f"DELETE FROM secrets WHERE EXISTS ({_OLD} AND serial = block);"
            f"DELETE FROM slots WHERE block IN ({_OLD});"
            f"DELETE FROM blocks WHERE serial IN ({_OLD})",
            *(now_s - SECRETS_KEPT_S, now_s - FILLS_KEPT_S, now_s - FILLS_KEPT_S),
        )

    def blocks(self, *states: FillState) -> list[OwnBlock]:
        """The blocks in these states, by number."""
        return self._blocks(f"state IN ({','.join('?' * len(states))})", *states)

    def blocks_from(self, number: int) -> list[OwnBlock]:
        """The blocks from this number on, in any state."""
        return self._blocks("number >= ?", number)

    def finished(self) -> int | None:
        """The number before its first block that is not final and paid; None in a new store."""
        sql = (
            "SELECT min(number) FROM blocks WHERE state IN ('matched', 'committed', 'proved') "
            "UNION ALL SELECT min(number) FROM blocks WHERE +state = 'final' AND number > ?"
        )
        rows = self._read(sql, self.note("claimed") or 0)
        numbers: list[int] = [number - 1 for (number,) in rows if number is not None]
        return min(numbers, default=None)

    def draft(self, block: OwnBlock) -> BlockDraft:
        """A block's slots."""
        rows = self._read("SELECT data FROM slots WHERE block = ? ORDER BY place", block.serial)
        slots = [decode(data, type=AuthorizedSlot) for (data,) in rows]
        return BlockDraft(block.number, block.time_s, slots)

    def built(self, block: OwnBlock) -> BuiltBlock | None:
        """A block with its secrets, if it is built and they are still kept."""
        rows = self._read("SELECT data FROM secrets WHERE block = ?", block.serial)
        return decode(rows[0][0], type=BuiltBlock) if rows else None

    def ranks(self, account: int) -> list[int]:
        """The rank of the newest order at each place of an account's history."""
        sql = "SELECT max(rank) FROM orders WHERE account = ? GROUP BY place"
        return [rank for (rank,) in self._read(sql, account)]

    def open_orders(self) -> list[TakenOrder]:
        """The orders in the books, the oldest first."""
        rows = self._read("SELECT data FROM orders WHERE lots > 0 ORDER BY serial")
        return [decode(data, type=TakenOrder) for (data,) in rows]

    def void_ranks(self, account: int) -> list[int]:
        """Those of an account's newest orders with void fills."""
        sql = (
            "SELECT DISTINCT rank FROM blocks CROSS JOIN slots INDEXED BY traders "
            "ON block = serial WHERE state = 'void' AND account = ? AND rank NOT NULL "
            "ORDER BY rank DESC LIMIT ?"
        )
        return [rank for (rank,) in self._read(sql, account, VOID_ORDERS_MAX)]

    def order(self, account: int, rank: int) -> StateOrderView | None:
        """An order with its fills, if either is kept."""
        consent, lots, reason, fills = None, 0, "superseded", []
        sql = (
            "SELECT number, state, data FROM slots JOIN blocks ON block = serial "
            "WHERE account = ? AND rank = ? ORDER BY block, place"
        )
        for number, state, data in self._read(sql, account, rank):
            consent = decode(data, type=AuthorizedSlot)
            fills.append(StateFill(number, state, consent.slot.sold, consent.slot.got))
        sql = "SELECT data FROM orders WHERE account = ? AND place = ? AND rank = ?"
        for (data,) in self._read(sql, account, rank % HISTORY_PLACES, rank):
            taken = decode(data, type=TakenOrder)
            consent, lots, reason = taken.consent, taken.lots, taken.reason
        if consent is None:
            return None
        last: StateOrderState = "open" if lots else fills[-1].state if fills else "closed"
        head, terms = hex(pack(consent.slot, HEAD)), hex(consent.terms)
        return StateOrderView(head, terms, last, lots, reason, fills)

    def _blocks(self, condition: str, *values: Any) -> list[OwnBlock]:
        rows = self._read(f"SELECT * FROM blocks WHERE {condition} ORDER BY +number", *values)
        return [OwnBlock(*row) for row in rows]

    def _read(self, sql: str, *values: Any) -> list[Any]:
        with self._writer.reading() as database:
            return database.execute(sql, values).fetchall()

    def _write(self, sql: str, *values: Any) -> None:
        with self._writer.transaction() as database:
            database.execute(sql, values)


def _damaged(path: Path, what: str) -> OperatorDataUnusable:
    return OperatorDataUnusable(f"{path} is damaged ({what})")
