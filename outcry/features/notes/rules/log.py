"""The pool's log, and what follows from its entries alone.

    place = log.append(entry)
    log.grow()                               # once a block: its leaves enter the tree together
    log.running, log.root, log.hidden, log.nullifiers

A wallet, or any reader of the rollup blocks, comes to the same by `primitives.notes.entries`.
All that grows with the log is in `primitives.runtime.buffers`, which a node has on disk.
"""

from collections.abc import Iterable, Sequence
from typing import Final, Self

from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word, to_word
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
from outcry.primitives.notes.nullifiers import Nullifiers, NullifiersRecord
from outcry.primitives.notes.tree import Frontier
from outcry.primitives.notes.word_index import LOWEST, WordIndex
from outcry.primitives.runtime.buffers import Buffer, BytesList, NewBuffer

UNHASHED_ITEMS_MAX: Final = 1_000  # more nullifiers enter their tree now, not with a rollup block
_REPLAYED_LEAVES: Final = 4_096  # that a replay hashes at once


class LogRecord(Record):
    """The stored state of the `Log` beside its entries: the tree's frontier, slow to hash again."""

    leaves: Unsigned
    frontier: list[Bytes32]


class LogSummary(Record):
    """What follows from all entries of a `Log`, and is not in its buffers."""

    running: Bytes32
    hidden: list[int]
    nullifiers: NullifiersRecord
    hashed: Unsigned


class Roots:
    """The set of all roots that the tree has had; `words` has them in their order."""

    def __init__(self, words: Buffer, index: WordIndex) -> None:
        self.words, self.index = words, index
        self._last = LOWEST  # most blocks add the same root again

    @classmethod
    def of(cls, roots: Iterable[bytes], new_buffer: NewBuffer) -> Self:
        """Return a set of these roots, in new buffers."""
        made = cls(new_buffer(), WordIndex(new_buffer()))
        for root in roots:
            made.add(root)
        return made

    def __contains__(self, root: bytes) -> bool:
        return root != LOWEST and root in self.index

    def add(self, root: bytes) -> None:
        """Remember a root, if it is new."""
        if root != self._last and root not in self.index:
            self.index.add(root)
            self.words.extend(root)
        self._last = root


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

    def record(self) -> LogRecord:
        """Return what `restored` needs beside the entries."""
        return LogRecord(self._tree.size, list(map(to_word, self._tree.nodes)))

    def summary(self) -> LogSummary:
        """Return what `reopened` needs beside the record and the buffers."""
        return LogSummary(self.running, list(self.hidden), self.nullifiers.record(), self._hashed)

    def buffers(self) -> list[Buffer]:
        """Return those of the entries, and then those of the nullifiers."""
        return [self.entries.data, self.entries.ends, *self.nullifiers.buffers()]

    def _restore_tree(self, record: LogRecord) -> None:
        self._tree = Frontier(record.leaves, list(map(from_word, record.frontier)))
        self.root = to_word(self._tree.root)

    @classmethod
    def reopened(
        cls,
        record: LogRecord,
        summary: LogSummary,
        buffers: Sequence[Buffer],
        new_buffer: NewBuffer,
    ) -> Self:
        """The log that gave these three; it reads no entry. Errors: ValueError."""
        log, (data, ends, *others) = cls(len(summary.hidden)), buffers
        log.entries = BytesList(data, ends)
        log.running, log.hidden = summary.running, list(summary.hidden)
        log.nullifiers = Nullifiers.reopened(summary.nullifiers, others, new_buffer)
        log._restore_tree(record)
        log._hashed = summary.hashed
        return log

    @classmethod
    def restored(
        cls, tokens: int, record: LogRecord, entries: Iterable[bytes], new_buffer: NewBuffer
    ) -> Self:
        """The log of this record and its entries. Errors: `Malformed`, `Oversized`, ValueError."""
        log = cls(tokens, new_buffer)

        def enter(wire: bytes) -> tuple[bytes, ...]:
            log._enter(entry := decode_entry(wire), wire)
            return nullifiers_of(entry)

        used = (one for wire in entries for one in enter(wire))
        log.nullifiers = Nullifiers(used, new_buffer)
        log._restore_tree(record)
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
