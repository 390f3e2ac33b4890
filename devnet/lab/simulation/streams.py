"""The simulated streams that carry consensus messages while the validator set changes.

As between real nodes (`p2p.Network.set_validators`), two have a stream while each of them is in
the set that it believes to be in force, and names the other. A node outside its set has none, and
gets blocks only by asking for them.
"""

from collections.abc import Callable

from outcry.consensus import Replica

Find = Callable[[int], Replica | None]
"""The replica of a node; None while its process is down."""


class Streams:
    """The streams of `count` nodes."""

    def __init__(self, count: int, find: Find) -> None:
        self._count = count
        self._find = find
        self._standing: set[tuple[int, int]] = set()

    def names(self, index: int, other: int) -> bool:
        """Whether a node is in the set that it knows, and `other` too."""
        replica = self._find(index)
        if replica is None:
            return False
        committee = replica.committee
        if committee.set is None:
            return True
        return replica.place is not None and other in committee.members

    def stand(self, one: int, other: int) -> bool:
        """Whether messages pass between two nodes."""
        return self.names(one, other) and self.names(other, one)

    def peers(self, index: int) -> list[int]:
        """To whom a node speaks: all in its set, whether they listen or not."""
        return [other for other in range(self._count) if self.names(index, other)]

    def risen(self, index: int) -> list[int]:
        """Nodes to which a stream has come up since the last call; some may have ended."""
        found = []
        for other in range(self._count):
            pair = (min(index, other), max(index, other))
            if other == index:
                continue
            if not self.stand(index, other):
                self._standing.discard(pair)
            elif pair not in self._standing:
                self._standing.add(pair)
                found.append(other)
        return found
