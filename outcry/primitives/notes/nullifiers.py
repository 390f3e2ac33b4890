"""The nullifiers that were used, and a Keccak tree that shows any other one as unused.

    used = Nullifiers()
    used.add(nullifier)
    used.root                               # brought up to date when somebody asks
    gap = used.gap(another)                 # for the vault

Each leaf names one nullifier and the next larger one. Leaves stand in the order in which they came,
so a new one changes two paths, where a sorted tree would move half of its leaves. The first leaf
begins at 0, and the largest nullifier is followed by the largest word.
"""

from collections.abc import Iterable, Sequence
from itertools import chain, pairwise
from typing import Final, NamedTuple, Self

from outcry.primitives.codec import Record
from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.evm.keccak_tree import KeccakTree
from outcry.primitives.notes.word_index import HIGHEST, Shape, WordIndex
from outcry.primitives.runtime.buffers import Buffer, NewBuffer, pieces

_LEAF: Final = b"\x03"
_BATCH_BYTES: Final = 4_096 * WORD_BYTES  # of the leaves that enter a new tree at once


class Gap(NamedTuple):
    """A proof, by the leaf at `place`, that no nullifier between `low` and `high` was used."""

    low: bytes
    high: bytes
    place: int
    siblings: list[bytes]


class NullifiersRecord(Record):
    """What `Nullifiers` knows beside its buffers; `outdated` are the gaps that its tree lacks."""

    index: Shape
    outdated: dict[int, tuple[bytes, bytes]]


def gap_leaf(low: bytes, high: bytes) -> bytes:
    """The 32 bytes that stand for a gap in the tree, as the vault computes them."""
    return keccak(_LEAF + low + high)


class Nullifiers:
    """The set of used nullifiers, which only grows. The word 0 is in it from the start."""

    def __init__(self, used: Iterable[bytes] = (), new_buffer: NewBuffer = bytearray) -> None:
        """Begin with many, hashing each node once. Errors: ValueError if one is repeated."""
        self._index = WordIndex(new_buffer())
        self._tree = KeccakTree(new_buffer)
        self._outdated: dict[int, tuple[bytes, bytes]] = {}  # gaps by their place
        for nullifier in used:
            self._index.add(nullifier)
        leaves, size = new_buffer(), len(self._index) * WORD_BYTES
        while missing := size - len(leaves):
            leaves.extend(bytes(min(missing, _BATCH_BYTES)))
        for (low, place), (high, _) in pairwise(chain(self._index.items(), [(HIGHEST, 0)])):
            leaves[place * WORD_BYTES : (place + 1) * WORD_BYTES] = gap_leaf(low, high)
        for batch in map(bytearray, pieces(leaves, _BATCH_BYTES)):
            self._tree.update(dict(enumerate(pieces(batch, WORD_BYTES), len(self._tree))))

    @classmethod
    def reopened(
        cls, record: NullifiersRecord, buffers: Sequence[Buffer], new_buffer: NewBuffer
    ) -> Self:
        """Return the set that gave this record and these buffers, without hashing it again."""
        used = cls()
        used._index = WordIndex(buffers[0], record.index)
        used._tree = KeccakTree(new_buffer, buffers[1:])
        used._outdated = dict(record.outdated)
        return used

    def record(self) -> NullifiersRecord:
        """Return what it knows beside its `buffers`."""
        return NullifiersRecord(self._index.shape, dict(self._outdated))

    def buffers(self) -> list[Buffer]:
        """Return the index, and then the levels of the tree."""
        return [self._index.pages, *self._tree.buffers]

    def __len__(self) -> int:
        return len(self._index) - 1

    def __contains__(self, nullifier: bytes) -> bool:
        return nullifier in self._index

    def add(self, nullifier: bytes) -> None:
        """Mark a nullifier as used, or raise ValueError if it already is."""
        low, place, high = self._index.add(nullifier)
        self._outdated |= {place: (low, nullifier), len(self): (nullifier, high)}

    @property
    def root(self) -> bytes:
        """That of the tree; costs two paths for each nullifier that came since it was asked for."""
        if self._outdated:
            self._tree.update({place: gap_leaf(*gap) for place, gap in self._outdated.items()})
            self._outdated.clear()
        return self._tree.root

    def gap(self, nullifier: bytes) -> Gap:
        """What shows the vault that a nullifier was not used. Errors: ValueError if it was."""
        low, place, high = self._index.around(nullifier)
        if low == nullifier:
            raise ValueError(f"the nullifier {nullifier.hex()} was used")
        assert self.root
        return Gap(low, high, place, self._tree.proof(place))
