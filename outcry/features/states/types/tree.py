"""A sparse 4-ary Merkle tree with Poseidon, which hashes only when a root or path is read."""

from functools import cache
from typing import Final

from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import CHILDREN, Siblings

REHASHED_LEAVES_MAX: Final = 32  # a tree with more leaves is stored with its inner nodes

TreeLevels = list[dict[int, int]]


class SparseTree:
    """A tree of `depth` levels. All but its `leaves`, by place, are `empty`."""

    __slots__ = ("_changed", "_empty", "_levels", "leaves")

    def __init__(self, depth: int, empty: int = 0) -> None:
        self._levels: TreeLevels = [{} for _ in range(depth + 1)]
        self._empty, self._changed = _empty_nodes(depth, empty), set[int]()
        self.leaves = self._levels[0]

    def __getitem__(self, place: int) -> int:
        return self.leaves.get(place, self._empty[0])

    def __setitem__(self, place: int, leaf: int) -> None:
        if leaf != self[place]:
            self.leaves[place] = leaf
            self._changed.add(place)

    @property
    def root(self) -> int:
        """The root above the present leaves."""
        self._hash()
        return self._levels[-1].get(0, self._empty[-1])

    def path(self, place: int) -> list[Siblings]:
        """For each level from the leaves up, the three siblings from left to right."""
        self._hash()
        path = []
        for level in range(len(self._levels) - 1):
            place, child = divmod(place, CHILDREN)
            nodes = self._children(level, place)
            first, second, third = nodes[:child] + nodes[child + 1 :]
            path.append((first, second, third))
        return path

    def stored(self) -> TreeLevels:
        """The levels to store, from the leaves up. Do not change them."""
        if len(self.leaves) <= REHASHED_LEAVES_MAX:
            return [self.leaves]
        self._hash()
        return self._levels

    def restore(self, levels: TreeLevels) -> None:
        """Fill an empty tree with a copy of what `stored` has returned."""
        for own, nodes in zip(self._levels, levels, strict=False):
            own.update(nodes)
        if len(levels) == 1:
            self._changed.update(self.leaves)

    def fill(self, leaves: dict[int, int]) -> None:
        """Set these leaves. Errors: ValueError for a place that the root does not cover."""
        places = range(CHILDREN ** (len(self._levels) - 1))
        for place, leaf in leaves.items():
            if place not in places:
                raise ValueError(f"the tree has no place {place}")
            self[place] = leaf

    def _children(self, level: int, parent: int) -> list[int]:
        nodes, empty = self._levels[level], self._empty[level]
        return [nodes.get(CHILDREN * parent + child, empty) for child in range(CHILDREN)]

    def _hash(self) -> None:
        places, self._changed = self._changed, set()
        for level, above in enumerate(self._levels[1:]) if places else ():
            places = {place // CHILDREN for place in places}
            above.update({place: poseidon(*self._children(level, place)) for place in places})


@cache
def _empty_nodes(depth: int, leaf: int) -> list[int]:
    nodes = [leaf]
    for _ in range(depth):
        nodes.append(poseidon(*[nodes[-1]] * CHILDREN))
    return nodes
