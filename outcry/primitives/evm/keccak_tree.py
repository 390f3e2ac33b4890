"""Binary keccak trees whose inclusion proofs a contract checks.

    root(leaves), proof(leaves, 7)          # of a few leaves that are all at hand

    tree = KeccakTree()                     # of many, of which a few change at a time
    tree.update({0: leaf_a, 1: leaf_b})
    tree.root, tree.proof(1)

A tree is padded with zero words to the next power of two; an inner node is
keccak(0x01 || left || right). Leaves are 32-byte words; the caller tags them 0x00.
"""

from collections.abc import Mapping, Sequence
from itertools import accumulate, repeat

from outcry.primitives.evm.anchors import EMPTY_ACCUMULATOR as _PADDING
from outcry.primitives.evm.anchors import WORD_BYTES, keccak
from outcry.primitives.runtime.buffers import Buffer, NewBuffer

DEPTH_MAX = 32  # a proof is never longer; more leaves than 2^32 are a programming error: ValueError

_NODE = b"\x01"
_PAIR_BYTES = 2 * WORD_BYTES


def levels(leaves: Sequence[bytes]) -> list[list[bytes]]:
    """All levels of the tree over `leaves`, leaves first, root last.

    `leaves` are 32-byte words, at least one; the lowest level comes back padded.
    """
    if not leaves:
        raise ValueError("a tree needs at least one leaf")
    width = 1 << (len(leaves) - 1).bit_length()
    level = [*leaves, *[_PADDING] * (width - len(leaves))]
    out = [level]
    while len(level) > 1:
        level = [_node(level[i], level[i + 1]) for i in range(0, len(level), 2)]
        out.append(level)
    return out


def root(leaves: Sequence[bytes]) -> bytes:
    """The root over `leaves`; the zero word when there are none."""
    return levels(leaves)[-1][0] if leaves else _PADDING


def proof(leaves: Sequence[bytes], index: int) -> list[bytes]:
    """The siblings of leaf `index`, lowest first."""
    if not 0 <= index < len(leaves):
        raise IndexError(f"leaf {index} of {len(leaves)}")
    siblings = []
    for level in levels(leaves)[:-1]:
        siblings.append(level[index ^ 1])
        index >>= 1
    return siblings


def verify(expected_root: bytes, leaf: bytes, index: int, siblings: Sequence[bytes]) -> bool:
    """Whether `leaf` stands at `index` under `expected_root`, as the contract would decide."""
    node = leaf
    for sibling in siblings:
        node = _node(sibling, node) if index & 1 else _node(node, sibling)
        index >>= 1
    return index == 0 and node == expected_root


def _node(left: bytes, right: bytes) -> bytes:
    return keccak(_NODE + left + right)


# What stands at each level where there are no leaves below.
_PADDINGS = tuple(accumulate(repeat(_PADDING, DEPTH_MAX + 1), lambda node, _: _node(node, node)))


class KeccakTree:
    """A binary keccak tree over leaves 0..n-1; `root` is always that of the last `update`.

    Only nodes that have leaves below are held, 32 bytes each.
    """

    def __init__(self, new_buffer: NewBuffer = bytearray, buffers: Sequence[Buffer] = ()) -> None:
        """Begin without leaves, or go on with the `buffers` of a tree."""
        self._new_buffer = new_buffer
        self._levels = list(buffers) or [new_buffer()]
        self.root = bytes(self._levels[-1][:]) or _PADDING

    @property
    def buffers(self) -> Sequence[Buffer]:
        """The nodes of each level, leaves first."""
        return self._levels

    def __len__(self) -> int:
        return len(self._levels[0]) // WORD_BYTES

    def update(self, leaves: Mapping[int, bytes]) -> bytes:
        """Set the leaves at the given indexes, new ones without a gap, and return the new root.

        Costs one hash for each node above a changed leaf.
        Errors: ValueError; then nothing changed.
        """
        touched = sorted(leaves)
        known = len(self)
        added = [index for index in touched if not 0 <= index < known]
        if added != list(range(known, known + len(added))) or known + len(added) > 2**DEPTH_MAX:
            raise ValueError(f"leaves {added[:3]} do not continue a tree of {known}")
        if any(len(leaf) != WORD_BYTES for leaf in leaves.values()):
            raise ValueError(f"a leaf has {WORD_BYTES} bytes")
        nodes = [leaves[index] for index in touched]
        for number, padding in enumerate(_PADDINGS):
            if number == len(self._levels):
                self._levels.append(self._new_buffer())
            level = self._levels[number]
            for index, node in zip(touched, nodes, strict=True):
                level[index * WORD_BYTES : (index + 1) * WORD_BYTES] = node  # or one more
            if len(level) <= WORD_BYTES:
                self.root = bytes(level[:]) or padding
                break
            touched = list(dict.fromkeys(index >> 1 for index in touched))
            pairs = [level[index * _PAIR_BYTES : (index + 1) * _PAIR_BYTES] for index in touched]
            nodes = [keccak(_NODE + pair + padding[: _PAIR_BYTES - len(pair)]) for pair in pairs]
        return self.root

    def proof(self, index: int) -> list[bytes]:
        """The siblings of leaf `index`, lowest first."""
        if not 0 <= index < len(self):
            raise IndexError(f"leaf {index} of {len(self)}")
        siblings = []
        for level, padding in zip(self._levels[:-1], _PADDINGS, strict=False):
            at = (index ^ 1) * WORD_BYTES
            siblings.append(bytes(level[at : at + WORD_BYTES]) or padding)
            index >>= 1
        return siblings
