"""The tree of everybody's notes, hashed only when somebody needs a root or a path.

Finding one's notes needs only their places. So a wallet that only reads never pays for the tree.
"""

from typing import Self

from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.notes.entries import Dealing, FundTrade, PoolEntry, Shielding, leaves_of
from outcry.primitives.notes.tree import NoteTree


class SavedTree(codec.Record):
    """A stored `LateTree`: hashed nodes, and waiting leaves and shieldings (one leaf each)."""

    hashed: bytes
    waiting: list[bytes | Shielding]


class LateTree:
    """A lazily hashed note tree, which takes the log's entries in order."""

    def __init__(self) -> None:
        self._tree = NoteTree()
        self._waiting: list[bytes | Shielding] = []

    @classmethod
    def restored(cls, saved: SavedTree) -> Self:
        """The tree that was `saved`."""
        late = cls()
        late._tree, late._waiting = NoteTree.from_bytes(saved.hashed), saved.waiting
        return late

    def saved(self) -> SavedTree:
        """All that it holds."""
        return SavedTree(self._tree.to_bytes(), self._waiting)

    @property
    def size(self) -> int:
        """The place of the next leaf."""
        return self._tree.size + len(self._waiting)

    def add(self, entry: PoolEntry) -> None:
        """Queue the leaves of a log entry.

        Errors: `Malformed` for an entry that no exchange makes; then nothing changed.
        """
        if isinstance(entry, Shielding):
            _check_scalars([entry.address])
            self._waiting.append(entry)
        else:
            _check_scalars([entry.blank] if isinstance(entry, Dealing | FundTrade) else [])
            leaves = [to_word(leaf) for leaf in leaves_of(entry)]
            _check_scalars(leaves)
            self._waiting += leaves

    def hashed(self) -> NoteTree:
        """The whole tree."""
        self._tree.append([_leaf(waiting) for waiting in self._waiting])
        self._waiting = []
        return self._tree


def _check_scalars(words: list[bytes]) -> None:
    if not all(map(is_scalar, words)):
        raise codec.Malformed("an entry of the pool's log has a number that is too large")


def _leaf(waiting: bytes | Shielding) -> int:
    return from_word(waiting) if isinstance(waiting, bytes) else leaves_of(waiting)[0]
