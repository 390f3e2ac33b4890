"""The tree of all notes and positions: Poseidon of four children a node, 0 where no leaf is.

    frontier = Frontier()                    # what the exchange keeps: at most 45 nodes
    frontier.append(leaves)
    Frontier(frontier.size, frontier.nodes).root

    tree = NoteTree()                        # all nodes
    tree.append(leaves)
    root_above(leaf, place, tree.path(place)) == tree.root

    pruned = PrunedTree()                    # for wallets and liquidators: only chosen paths
    pruned.append_keeping(leaves, places)

All hash a node once, when its last leaf comes: a third of a hash for each leaf. The nodes on the
way from the first empty place to the root cost a hash a level, whenever somebody asks after a
change. A tree without leaves needs no kernel.
"""

from collections.abc import Iterable, Sequence
from typing import Final, TypeAlias

from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, from_word, to_word
from outcry.primitives.bn254.poseidon import poseidon, poseidon_many
from outcry.primitives.runtime.buffers import Buffer

DEPTH: Final = 15
CHILDREN: Final = 4
LEAVES_MAX: Final[int] = CHILDREN**DEPTH  # more: ValueError, and none is appended

EMPTY_NODES: Final = (
    0,
    0x0532FD436E19C70E51209694D9C215250937921B8B79060488C1206DB73E9946,
    0x1EA8DBBCA1CA3A574B1B871AAD1E8BC47571C7E11A99A6FB25F3F19D4BFAD32C,
    0x1B98EC5A992CD3688E655AEF8674386F4E84F0A442EAAB4840427E359C214DD2,
    0x0FD83A3939005974D559C13C652A31942FFD61CAB9A038E04239AF96CAFAEE14,
    0x11EB54967AE25CE42205223461CDA9DBB1A1811DB38B71E404D1FD94C9627777,
    0x1C682A99981CF10A215D2788721E0CA060DDC0932CBB04C903EEE3BD899DCFC0,
    0x2B3DE1AE8E72D64A5CB03934061E3FD03789273F370E32D576AE54B4CBECA719,
    0x1B64ED0DC55F80F1F3DA256B451BAF16110FC268311A13FE903F87945B734861,
    0x06EFB4C4A55B0225FD1088D357B2432F422B0593015C57980E373ECEF9029C72,
    0x262138DFF44F5352D2D7EC48461C771444A6C00C761A3263735D0A99143A51F1,
    0x07EA118D86ACE14A8EAA26FC18B36FEFE7D5F5B00E0EB9EBFD1C88F37131C178,
    0x0C2A4AF81A2CD78159CE2F3D7EE05367FC5B3C3E1BECEA2A86D1E66DD27FFB7F,
    0x1A953A710C22F79C369C976FC9981FFDBFE236695297FEC65886E645E6FA2884,
    0x16B0C5E286286EB6C4774AD6292B4F0BDC5B36CB7890B27544268892AE255E0D,
    0x2DD7186449CC82702FB8F2D7FA86E0095263F8AFB521E1976F499E67A0D7CBB8,
)
"""For each level, the node that has no leaf below it."""

EMPTY_ROOT: Final = EMPTY_NODES[DEPTH]

_FAMILY_BYTES: Final = CHILDREN * SCALAR_BYTES

Siblings: TypeAlias = tuple[int, int, int]
"""The three other children of a node's parent, from left to right."""


def root_above(leaf: int, place: int, path: Iterable[Siblings]) -> int:
    """The root to which a path leads from the `leaf` at a `place`."""
    node = leaf
    for siblings in path:
        place, at = divmod(place, CHILDREN)
        node = poseidon(*siblings[:at], node, *siblings[at:])
    return node


class _GrowingTree:
    """Holds for each level words of its finished nodes: at least those that have no parent yet."""

    def __init__(self, size: int, levels: list[Buffer]) -> None:
        self._size = size
        self._levels = levels
        self._known_edge: list[int] = []

    @property
    def size(self) -> int:
        """How many leaves there are: the place of the next one."""
        return self._size

    @property
    def root(self) -> int:
        """The root over all leaves so far."""
        top = self._levels[-1]
        return from_word(bytes(top[:])) if top else self._edge()[-1]

    def append(self, leaves: Sequence[int]) -> None:
        """Append leaves to the tree.

        Errors: ValueError if a leaf is not a scalar or does not fit. The tree is then unchanged.
        """
        room = CHILDREN ** (len(self._levels) - 1) - self._size
        if len(leaves) > room:
            raise ValueError(f"the tree has room for {room} more leaves, not for {len(leaves)}")
        if not leaves:
            return
        fresh = [_words(leaves)]
        while len(families := _orphans(self._levels[len(fresh) - 1]) + fresh[-1]) >= _FAMILY_BYTES:
            whole = len(families) - len(families) % _FAMILY_BYTES
            fresh.append(poseidon_many(families[:whole], CHILDREN))
        for level, nodes in zip(self._levels, fresh, strict=False):
            level.extend(nodes)
        self._size += len(leaves)
        self._known_edge = []

    def _edge(self) -> list[int]:
        """For each level the first node that is not finished."""
        if not self._known_edge:
            edge = [0]
            for height, level in enumerate(self._levels[:-1]):
                family = [*_scalars(_orphans(level)), edge[-1]]
                family += [EMPTY_NODES[height]] * (CHILDREN - len(family))
                is_empty = self._size % CHILDREN ** (height + 1) == 0
                edge.append(EMPTY_NODES[height + 1] if is_empty else poseidon(*family))
            self._known_edge = edge
        return self._known_edge

    def _path(self, place: int, families: Iterable[bytes]) -> list[Siblings]:
        """The path of a leaf, given the finished children of each node above it."""
        path = []
        for finished, edge, empty in zip(families, self._edge(), EMPTY_NODES, strict=False):
            place, at = divmod(place, CHILDREN)
            family = [*_scalars(finished), edge, *[empty] * CHILDREN][:CHILDREN]
            first, second, third = family[:at] + family[at + 1 :]
            path.append((first, second, third))
        return path


class Frontier(_GrowingTree):
    """The note tree's frontier: just enough nodes to append leaves and compute the root."""

    def __init__(self, size: int = 0, nodes: Sequence[int] = ()) -> None:
        """Restore a frontier from its size and nodes.

        Errors: ValueError if `nodes` does not match `size`.
        """
        counts = [count % CHILDREN for count in _finished(size, DEPTH)]
        if len(nodes) != sum(counts):
            raise ValueError(f"{size} leaves need {sum(counts)} nodes, not {len(nodes)}")
        super().__init__(size, _cut(_words(nodes), counts))

    @property
    def nodes(self) -> tuple[int, ...]:
        """The finished nodes whose parent is not finished, the lowest first."""
        return tuple(_scalars(b"".join(level[:] for level in self._levels)))

    def append(self, leaves: Sequence[int]) -> None:
        """Append leaves to the tree.

        Errors: ValueError if a leaf is not a scalar or does not fit. The tree is then unchanged.
        """
        super().append(leaves)
        self._prune()

    def _prune(self) -> None:
        self._levels = [bytearray(_orphans(level)) for level in self._levels]


class PrunedTree(Frontier):
    """A frontier that also keeps the paths of chosen leaves up to date.

    For each level, `families` has the finished nodes on and beside those paths, by the index of
    their parent.
    """

    def __init__(
        self, size: int = 0, nodes: Sequence[int] = (), families: Sequence[dict[int, bytes]] = ()
    ) -> None:
        super().__init__(size, nodes)
        self.families: list[dict[int, bytes]] = list(families) or [{} for _ in range(DEPTH)]

    def append(self, leaves: Sequence[int], new_places: Iterable[int] = ()) -> None:
        """Append leaves, and also keep the paths of those among them that are at `new_places`.

        Its cost does not depend on how many paths are kept. Errors: those of `Frontier.append`.
        """
        first, indexes = self._size, set(new_places)
        _GrowingTree.append(self, leaves)
        for level, kept in zip(self._levels, self.families, strict=False):
            first, indexes = first // CHILDREN, {index // CHILDREN for index in indexes}
            if first in kept:
                indexes.add(first)
            kept.update({index: _family(level, index - first) for index in indexes})
        self._prune()

    def append_keeping(self, leaves: Sequence[int], places: Iterable[int]) -> None:
        """Append leaves, and keep only the paths of `places`, which are new or were kept so far.

        Errors: those of `Frontier.append`.
        """
        indexes = set(places)
        self.append(leaves, [place for place in indexes if place >= self._size])
        for height, kept in enumerate(self.families):
            indexes = {index // CHILDREN for index in indexes}
            self.families[height] = {index: kept[index] for index in indexes}

    def path(self, place: int) -> list[Siblings]:
        """The siblings of a leaf and of the nodes above it, the lowest first.

        Errors: IndexError if the path of this place was not kept.
        """
        if place >= self._size or place // CHILDREN not in self.families[0]:
            raise IndexError(f"the path of leaf {place} was not kept")
        levels = zip(self.families, _ancestors(place), strict=True)
        return self._path(place, [kept[index] for kept, index in levels])


class NoteTree(_GrowingTree):
    """The whole note tree, in 43 bytes a leaf. `depth` is at most `DEPTH`."""

    def __init__(self, depth: int = DEPTH) -> None:
        super().__init__(0, [bytearray() for _ in _finished(0, depth)])

    def leaf(self, place: int) -> int:
        """Return the leaf at this place, or raise IndexError."""
        if not 0 <= place < self._size:
            raise IndexError(f"leaf {place} of {self._size}")
        return from_word(bytes(self._levels[0][place * SCALAR_BYTES : (place + 1) * SCALAR_BYTES]))

    def path(self, place: int) -> list[Siblings]:
        """The siblings of a leaf and of the nodes above it, the lowest first.

        Errors: IndexError if there is no leaf at this place.
        """
        self.leaf(place)
        return self._path(place, map(_family, self._levels[:-1], _ancestors(place)))


def _finished(size: int, depth: int) -> list[int]:
    """How many nodes of each level have all their leaves."""
    if not 1 <= depth <= DEPTH or not 0 <= size <= CHILDREN**depth:
        raise ValueError(f"no tree has {depth} levels and {size} leaves")
    return [size // CHILDREN**height for height in range(depth + 1)]


def _cut(words: bytes, counts: Iterable[int]) -> list[Buffer]:
    levels, start = list[Buffer](), 0
    for count in counts:
        levels.append(bytearray(words[start : start + count * SCALAR_BYTES]))
        start += count * SCALAR_BYTES
    return levels


def _ancestors(place: int) -> list[int]:
    """The index of each node above a leaf within its level, the lowest first."""
    return [place // CHILDREN**height for height in range(1, DEPTH + 1)]


def _family(level: Buffer, parent: int) -> bytes:
    return bytes(level[parent * _FAMILY_BYTES : (parent + 1) * _FAMILY_BYTES])


def _orphans(level: Buffer) -> bytes:
    """The last nodes of a level, which are too few for a parent."""
    return bytes(level[len(level) - len(level) % _FAMILY_BYTES :])


def _words(scalars: Sequence[int]) -> bytes:
    if not all(0 <= scalar < ORDER for scalar in scalars):
        raise ValueError("a node of the tree is a scalar")
    return b"".join(map(to_word, scalars))


def _scalars(words: bytes | bytearray) -> list[int]:
    starts = range(0, len(words), SCALAR_BYTES)
    return [from_word(bytes(words[at : at + SCALAR_BYTES])) for at in starts]
