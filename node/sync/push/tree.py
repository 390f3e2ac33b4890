"""The positions of an epoch's validators in the tree along which blocks are pushed.

The order is drawn, because sorting by stake would sell the whole first level to anybody who stakes
slightly more than the others. Attesters are leaves if they have no address, are jailed, or are
leaving. A gateway first asks the voters whose address records name it, and then the other voters,
or in a large network the attesters of the last levels.
"""

from collections.abc import Iterable, Sequence
from hashlib import sha256
from typing import Final, NamedTuple

ASSIGNED_CHILDREN: Final = 3  # of each node; its last slot is for one whose parent has failed
SPARES: Final = 2  # of each follower; they send only heights
CANDIDATES_MAX: Final = 12  # if none of them has room, the follower polls
SMALL_ATTESTERS_MAX: Final = 64  # with more, attesters do not stay connected to all voters

RANK_REGISTERED: Final = CANDIDATES_MAX
RANK_UNKNOWN: Final = CANDIDATES_MAX + 1


class TreeNode(NamedTuple):
    """A registered validator. Without an `address` it is a leaf."""

    peer: str
    stake: int
    address: str


class Tree:
    """Voters are the roots. Attesters follow level by level, in an order drawn by stake.

    All candidates of a node come before it, so no choice among them makes a cycle.
    """

    def __init__(self, seed: bytes, voters: Iterable[str], registered: Iterable[TreeNode]) -> None:
        self._seed = seed
        roots = set(voters)
        attesters = [node for node in registered if node.peer not in roots and node.stake > 0]
        attesters.sort(key=lambda node: (not node.address, self._draw(node.peer) // node.stake))
        self.voters = sorted(roots, key=self._draw)
        self.addresses = {node.peer: node.address for node in attesters if node.address}
        self.is_large = len(attesters) > SMALL_ATTESTERS_MAX
        self._positions = {node.peer: position for position, node in enumerate(attesters)}
        self._senders = [*self.voters, *self.addresses]
        self._candidates: dict[str, list[str]] = {}

    def is_attester(self, peer: str) -> bool:
        """Whether a peer has a position below the roots."""
        return peer in self._positions

    def candidates(self, peer: str) -> Sequence[str]:
        """Return the nodes that a follower asks for blocks, beginning with its assigned parent."""
        if peer not in self._positions:
            if self.is_large and self.addresses:
                return self._drawn(peer, len(self._positions), [])
            return self.voters_for(peer)
        if peer not in self._candidates:
            position = self._positions[peer]
            self._candidates[peer] = self._drawn(peer, position, self._assigned(position))
        return self._candidates[peer]

    def voters_for(self, peer: str) -> list[str]:
        """Return the voters in an order that differs between gateways, but not between epochs."""
        return sorted(self.voters, key=lambda voter: sha256((peer + voter).encode()).digest())

    def rank(self, parent: str, child: str) -> int:
        """Return a child's priority for the slots of `parent`; the lower rank wins."""
        if child not in self._positions:
            return RANK_UNKNOWN
        candidates = self.candidates(child)
        return candidates.index(parent) if parent in candidates else RANK_REGISTERED

    def _assigned(self, position: int) -> list[str]:
        """Return the parent of a position, if any; below a voter, also other voters as spares."""
        parent, sibling = divmod(position, ASSIGNED_CHILDREN)
        if parent >= len(self.voters):
            return self._senders[parent : parent + 1]
        first = parent + 1 + sibling * SPARES
        return [
            self.voters[at % len(self.voters)] for at in (parent, *range(first, first + SPARES))
        ]

    def _drawn(self, peer: str, position: int, assigned: list[str]) -> list[str]:
        """Add candidates from about one level before a position, which spreads the load evenly."""
        end = min(len(self.voters) + position, len(self._senders))
        start = max(len(self.voters), end // ASSIGNED_CHILDREN)
        if start == end:
            start = 0
        turns = range(CANDIDATES_MAX - len(assigned))
        places = (start + self._draw(f"{peer}/{turn}") % (end - start) for turn in turns)
        return list(dict.fromkeys([*assigned, *(self._senders[at] for at in places)]))

    def _draw(self, name: str) -> int:
        return int.from_bytes(sha256(self._seed + name.encode()).digest())
