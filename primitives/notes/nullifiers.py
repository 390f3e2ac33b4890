"""The nullifiers that were used, and a Keccak tree that shows any other one as unused.

    used = Nullifiers()
    used.add(nullifier)
    used.root                               # brought up to date when somebody asks
    gap = used.gap(another)                 # for the vault

Each leaf names one nullifier and the next larger one. Leaves stand in the order in which they came,
so a new one changes two paths, where a sorted tree would move half of its leaves. The first leaf
begins at 0, and the largest nullifier is followed by the largest word.
"""

from collections.abc import Iterable
from typing import Final, NamedTuple

from sortedcontainers import SortedDict

from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.evm.keccak_tree import KeccakTree

_LEAF: Final = b"\x03"
_LOWEST: Final = bytes(WORD_BYTES)
_HIGHEST: Final = b"\xff" * WORD_BYTES


class Gap(NamedTuple):
    """A proof, by the leaf at `place`, that no nullifier between `low` and `high` was used."""

    low: bytes
    high: bytes
    place: int
    siblings: list[bytes]


def gap_leaf(low: bytes, high: bytes) -> bytes:
    """The 32 bytes that stand for a gap in the tree, as the vault computes them."""
    return keccak(_LEAF + low + high)


class Nullifiers:
    """The set of used nullifiers, which only grows. The word 0 is in it from the start."""

    def __init__(self, used: Iterable[bytes] = ()) -> None:
        self._places = SortedDict({_LOWEST: 0})
        self._outdated = {_LOWEST}
        self._tree = KeccakTree()
        for nullifier in used:
            self.add(nullifier)

    def __len__(self) -> int:
        return len(self._places) - 1

    def __contains__(self, nullifier: bytes) -> bool:
        return nullifier in self._places

    def add(self, nullifier: bytes) -> None:
        """Mark a nullifier as used, or raise ValueError if it already is."""
        if nullifier in self._places:
            raise ValueError(f"the nullifier {nullifier.hex()} was used before")
        self._outdated |= {self._below(nullifier), nullifier}
        self._places[nullifier] = len(self._places)

    @property
    def root(self) -> bytes:
        """That of the tree; costs two paths for each nullifier that came since it was asked for."""
        if self._outdated:
            places = self._places
            self._tree.update(
                {places[low]: gap_leaf(low, self._above(low)) for low in self._outdated}
            )
            self._outdated.clear()
        return self._tree.root

    def gap(self, nullifier: bytes) -> Gap:
        """What shows the vault that a nullifier was not used. Errors: ValueError if it was."""
        if nullifier in self._places:
            raise ValueError(f"the nullifier {nullifier.hex()} was used")
        assert self.root
        low = self._below(nullifier)
        place = self._places[low]
        return Gap(low, self._above(low), place, self._tree.proof(place))

    def _below(self, nullifier: bytes) -> bytes:
        found: bytes = self._places.keys()[self._places.bisect_left(nullifier) - 1]
        return found

    def _above(self, nullifier: bytes) -> bytes:
        larger = self._places.irange(nullifier, inclusive=(False, True))
        found: bytes = next(larger, _HIGHEST)
        return found
