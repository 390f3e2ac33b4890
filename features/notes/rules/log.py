"""The pool's log, and what follows from its entries alone.

    place = log.append(entry)
    log.grow()                               # once a block: its leaves enter the tree together
    log.running, log.root, log.hidden, log.nullifiers

A wallet, or any reader of the rollup blocks, comes to the same by `primitives.notes.entries`.
All that grows with the log is in `primitives.runtime.buffers`, which a node has on disk.
"""

from collections.abc import Iterable, Iterator
from typing import Final, Self

from outcry.primitives import codec
from outcry.primitives.bn254.field import SCALAR_BYTES, from_word, to_word
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import (
    EMPTY_LOG,
    PoolEntry,
    continued,
    decode_entry,
    hidden_by,
    leaves_of,
    nullifiers_of,
)
from outcry.primitives.notes.nullifiers import Nullifiers
from outcry.primitives.notes.tree import Frontier
from outcry.primitives.notes.word_index import LOWEST, WordIndex
from outcry.primitives.runtime.buffers import BytesList, NewBuffer, pieces

UNHASHED_ITEMS_MAX: Final = 1_000  # more nullifiers enter their tree now, not with a rollup block
_REPLAYED_LEAVES: Final = 4_096  # that a replay hashes at once


class LogRecord(Record):
    """The stored state of the `Log`: all entries, and their tree's frontier, slow to hash again."""

    entries: list[bytes]
    leaves: Unsigned
    frontier: list[Bytes32]


class Roots:
    """The set of all roots that the tree has had; `words` has them in their order."""

    def __init__(self, roots: Iterable[bytes], new_buffer: NewBuffer) -> None:
        self.words = new_buffer()
        self._index = WordIndex(new_buffer())
        for root in roots:
            self.add(root)

    def __contains__(self, root: bytes) -> bool:
        return root != LOWEST and root in self._index

    def __iter__(self) -> Iterator[bytes]:
        return pieces(self.words, SCALAR_BYTES)

    def add(self, root: bytes) -> None:
        """Remember a root, if it is new."""
        if root not in self._index:
            self._index.add(root)
            self.words.extend(root)


class Log:
    """The shielded pool's log, and the state that follows from it.

    `entries` are as they are sent, `running` is their hash, and `hidden` are the units in all notes
    and positions together, by token. `root` is that of the tree when it grew last.
    """

    def __init__(self, tokens: int, new_buffer: NewBuffer = bytearray) -> None:
        self.entries = BytesList(new_buffer(), new_buffer())
        self.running = EMPTY_LOG
        self.hidden = [0] * tokens
        self.nullifiers = Nullifiers((), new_buffer)
        self._hashed = 0  # how many of them are in their tree
        self._tree = Frontier()
        self._fresh: list[int] = []  # leaves that are not in the tree yet
        self.root = to_word(self._tree.root)

    @property
    def leaves(self) -> int:
        """How many all entries have made."""
        return self._tree.size + len(self._fresh)

    def append(self, entry: PoolEntry) -> int:
        """Add an entry that the rules allow; its place."""
        self._fresh += leaves_of(entry)
        self._enter(entry, codec.encode(entry))
        for nullifier in nullifiers_of(entry):
            self.nullifiers.add(nullifier)
        return len(self.entries) - 1

    def grow(self) -> None:
        """Bring the tree of notes up to date, and that of nullifiers if much is missing there."""
        if len(self.nullifiers) - self._hashed > UNHASHED_ITEMS_MAX:
            self.hash_nullifiers()
        if self._fresh:
            self._tree.append(self._fresh)
            self._fresh = []
            self.root = to_word(self._tree.root)

    def hash_nullifiers(self) -> bytes:
        """Bring their tree up to date; its root."""
        self._hashed = len(self.nullifiers)
        return self.nullifiers.root

    def _enter(self, entry: PoolEntry, wire: bytes) -> None:
        self.entries.append(wire)
        self.running = continued(self.running, wire)
        for token, units in hidden_by(entry):
            if token < len(self.hidden):  # the lenders count their shares themselves
                self.hidden[token] += units

    def record(self, entries: list[bytes]) -> LogRecord:
        """Its record, with those of its entries that are not attached."""
        return LogRecord(entries, self._tree.size, list(map(to_word, self._tree.nodes)))

    @classmethod
    def restored(
        cls, tokens: int, record: LogRecord, attached: Iterable[bytes], new_buffer: NewBuffer
    ) -> Self:
        """The log that gave this record. Errors: `Malformed`, `Oversized`, ValueError."""
        log = cls(tokens, new_buffer)

        def enter(wire: bytes) -> tuple[bytes, ...]:
            log._enter(entry := decode_entry(wire), wire)
            return nullifiers_of(entry)

        used = (one for wire in record.entries or attached for one in enter(wire))
        log.nullifiers = Nullifiers(used, new_buffer)
        log._tree = Frontier(record.leaves, list(map(from_word, record.frontier)))
        log.root = to_word(log._tree.root)
        log._hashed = len(log.nullifiers)
        return log

    @classmethod
    def replayed(cls, tokens: int, entries: Iterable[bytes], new_buffer: NewBuffer) -> Self:
        """The log of these entries, with all leaves hashed again. Errors: those of `restored`."""
        log = cls(tokens, new_buffer)
        for wire in entries:
            log.append(decode_entry(wire))
            if len(log._fresh) >= _REPLAYED_LEAVES:
                log.grow()
        log.grow()
        return log
