"""The format of a balance table: all that a reader of the vault knows after one rollup block.

    data = table.encode()               # a file, or `table_parts(data, size)` for the chain
    table = BalanceTable.decode(data)

Nothing here shows that a table is true; `settlement.tables.checking` asks the vault. The exit kit's
program contains this module, so it may import only the standard library.
"""

import struct
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from hashlib import sha256

TABLE_BYTES_MAX = 1 << 30  # a longer table is neither downloaded nor read
UNREAD_ROLLUPS_MIN = 256  # fewer are read one by one, without a search for a newer table
TABLE_FILE = "balances.table"  # in an exit kit
TABLE_FORMAT = b"outcry/balance-table/1\n"  # also the first of a table's parts on the chain
TABLE_END = b"outcry/balance-table/end\n"  # the last of them

_HEAD = struct.Struct(">Q32sQQQ")
_ENTRY = struct.Struct(">B20sB32s")
_NUMBER = struct.Struct(">Q")
_LENGTH = struct.Struct(">I")
_BODY_AT = len(TABLE_FORMAT) + sha256().digest_size

WaitingEntry = tuple[int, bytes, int, int, bytes]  # kind, account, token, units, actions


@dataclass(frozen=True)
class BalanceTable:
    """What the vault owes after rollup block `number`, which has this `state_root`.

    block        the block of the chain that has its log
    next_block   the first block that may have logs which the table lacks
    unchecked    up to this rollup block, withdrawals and the pool's log come from somebody else's
                 table, and may be incomplete; 0 if all logs were read
    changes      all accounts and the pool's whole log, as the changes of a first rollup block
    waiting      the entries of the inbox that follow the consumed ones
    withdrawals  as they were published, for each rollup block that may have an unpaid one
    """

    number: int
    state_root: bytes
    block: int
    next_block: int
    unchecked: int
    changes: bytes
    waiting: list[WaitingEntry]
    withdrawals: dict[int, bytes]

    def encode(self) -> bytes:
        """Return the table as a file, with a checksum."""
        head = _HEAD.pack(self.number, self.state_root, self.block, self.next_block, self.unchecked)
        waiting = (
            _ENTRY.pack(kind, account, token, units.to_bytes(32, "big")) + actions
            for kind, account, token, units, actions in self.waiting
        )
        withdrawals = (_NUMBER.pack(number) + data for number, data in self.withdrawals.items())
        body = _join_items([head, self.changes, _join_items(waiting), _join_items(withdrawals)])
        return TABLE_FORMAT + sha256(body).digest() + body

    @classmethod
    def decode(cls, data: bytes) -> "BalanceTable":
        """Read what `encode` has written. Errors: ValueError."""
        if not data.startswith(TABLE_FORMAT):
            raise ValueError("it is another kind of file, or a newer release wrote it")
        body = data[_BODY_AT:]
        if sha256(body).digest() != data[len(TABLE_FORMAT) : _BODY_AT]:
            raise ValueError("it is damaged or incomplete")
        try:
            head, changes, entries, lists = _split_items(body)
            number, root, block, next_block, unchecked = _HEAD.unpack(head)
            waiting = [_read_waiting(item) for item in _split_items(entries)]
            withdrawals = {
                _NUMBER.unpack_from(item)[0]: item[_NUMBER.size :] for item in _split_items(lists)
            }
        except (struct.error, ValueError):
            raise ValueError("it is malformed") from None
        return cls(number, root, block, next_block, unchecked, changes, waiting, withdrawals)

    def untrusted(self) -> "BalanceTable":
        """Return the table as it counts if somebody else has made it."""
        return replace(self, next_block=self.block, unchecked=self.number)


def table_parts(data: bytes, part_bytes: int) -> list[bytes]:
    """Split an encoded table into the parts for the vault's `publish`."""
    starts = range(len(TABLE_FORMAT), len(data), part_bytes)
    return [TABLE_FORMAT, *(data[at : at + part_bytes] for at in starts), TABLE_END]


class TableAssembler:
    """Finds tables among the parts that the vault has published, which it takes newest first.

    Anybody can publish a part that continues any other, so several tables may share parts.
    """

    def __init__(self, first_hash: bytes) -> None:
        """`first_hash` is the running hash of the part `TABLE_FORMAT`."""
        self._first_hash = first_hash
        self._following: dict[bytes, dict[bytes, bytes]] = {}  # parts by `before` and their hash
        self._seen: set[bytes] = set()

    def add(self, running_hash: bytes, before: bytes, part: bytes) -> Iterator[BalanceTable]:
        """Take the arguments of a `Published` log, and yield the new tables that it completes."""
        if part == TABLE_END or running_hash in self._following:
            self._following.setdefault(before, {})[running_hash] = part
        paths = [(self._first_hash, [TABLE_FORMAT])]
        while paths:
            last, parts = paths.pop()
            for following, data in self._following.pop(last, {}).items():
                if data == TABLE_END:
                    yield from self._decode_once(b"".join(parts))
                else:
                    paths.append((following, [*parts, data]))

    def _decode_once(self, data: bytes) -> list[BalanceTable]:
        if data[:_BODY_AT] in self._seen:
            return []
        try:
            table = BalanceTable.decode(data)
        except ValueError:
            return []
        self._seen.add(data[:_BODY_AT])
        return [table.untrusted()]


def _read_waiting(item: bytes) -> WaitingEntry:
    kind, account, token, units = _ENTRY.unpack_from(item)
    return kind, account, token, int.from_bytes(units, "big"), item[_ENTRY.size :]


def _join_items(items: Iterable[bytes]) -> bytes:
    return b"".join(_LENGTH.pack(len(item)) + item for item in items)


def _split_items(data: bytes) -> Iterator[bytes]:
    end = 0
    while end < len(data):
        start = end + _LENGTH.size
        end = start + _LENGTH.unpack_from(data, end)[0]
        if end > len(data):
            raise ValueError("an item is cut off")
        yield data[start:end]
