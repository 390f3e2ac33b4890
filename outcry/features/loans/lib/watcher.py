"""All positions whose secrets somebody knows, and their paths in the note tree.

watcher = Watcher(keeper.secret_of)      # a validator
watcher = Watcher.of_exposed(entries)    # anybody
watcher.read(entries[watcher.entries :])
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Self

from outcry.features.loans.lib.positions import Positions
from outcry.features.loans.lib.sealing import first_leaf
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import Exposed, Opened, decode_entry, leaves_of
from outcry.primitives.notes.operations import Opening
from outcry.primitives.notes.tree import PrunedTree
from outcry.privacy.statements import Position

SecretOf = Callable[[Opening], int | None]
"""Gives the z of a new position, if it is known."""


class _PositionRecord(Record):
    nullifier: Bytes32
    collateral: list[Bytes32]
    debt: Bytes32
    secret: Bytes32
    since: Bytes32
    place: Unsigned

    @classmethod
    def of(cls, nullifier: bytes, position: Position) -> Self:
        collateral = list(map(to_word, position.pledges))
        debt, secret, since = map(to_word, (position.debt, position.secret, position.since))
        return cls(nullifier, collateral, debt, secret, since, position.place)

    def position(self) -> Position:
        debt, secret, since = map(from_word, (self.debt, self.secret, self.since))
        return Position(tuple(map(from_word, self.collateral)), debt, secret, since, self.place, ())


class WatcherRecord(Record, tag="outcry/watcher/1"):
    """The state of a `Watcher`. It has the secrets of all its positions."""

    entries: Unsigned
    unread: Unsigned
    positions: list[_PositionRecord]
    exposed: list[Bytes32]
    leaves: Unsigned
    frontier: list[Bytes32]
    families: list[dict[int, bytes]]


class Watcher:
    """A reader of the pool's log: the `positions` whose secrets it knows, after the first
    `entries`. `unread` counts the others; `exposed` are the public secrets."""

    def __init__(self, secret_of: SecretOf) -> None:
        self._secret_of = secret_of
        self._tree = PrunedTree()
        self.entries = self.unread = 0
        self.positions = Positions()
        self.exposed: set[int] = set()

    @classmethod
    def of_exposed(cls, wires: Sequence[bytes]) -> Self:
        """One that has read a whole log, and knows the positions that it exposes."""
        watcher = cls(known_secrets(wires))
        watcher.read(wires)
        return watcher

    def read(self, wires: Iterable[bytes]) -> None:
        """Take the next entries of a log that validators have signed, or made."""
        leaves: list[int] = []
        places: list[int] = []
        for entry in map(decode_entry, wires):
            place = self._tree.size + len(leaves)
            if isinstance(entry, Opened):
                if (secret := self._secret_of(entry.opening)) is None:
                    self.unread += 1
                else:
                    self.positions.open(secret, place)
                    places.append(place)
            elif isinstance(entry, Exposed):
                self.exposed.add(from_word(entry.secret))
            else:
                places += [after.place for _, after in self.positions.follow(entry, place)]
            leaves += leaves_of(entry)
            self.entries += 1
        self._tree.append(leaves, places)
        if len(self._tree.families[0]) > 2 * len(self.positions.by_nullifier):
            self._drop_spent_paths()

    def _drop_spent_paths(self) -> None:
        """This visits every position, so it is not done with each block."""
        self._tree.append_keeping([], (one.place for one in self.positions.by_nullifier.values()))

    def record(self) -> WatcherRecord:
        """Return the state for `restore`."""
        self._drop_spent_paths()
        return WatcherRecord(
            self.entries,
            self.unread,
            [_PositionRecord.of(*item) for item in self.positions.by_nullifier.items()],
            list(map(to_word, sorted(self.exposed))),
            self._tree.size,
            list(map(to_word, self._tree.nodes)),
            [dict(kept) for kept in self._tree.families],
        )

    def restore(self, record: WatcherRecord) -> None:
        """Replace the state with a recorded one."""
        self.entries, self.unread = record.entries, record.unread
        self.positions.by_nullifier = {one.nullifier: one.position() for one in record.positions}
        self.exposed = set(map(from_word, record.exposed))
        frontier = list(map(from_word, record.frontier))
        self._tree = PrunedTree(record.leaves, frontier, [dict(kept) for kept in record.families])

    def with_paths(self, nullifiers: Iterable[bytes]) -> list[Position]:
        """These positions, ready for proofs. The log must have been read to the end of a block."""
        found = (self.positions.by_nullifier[nullifier] for nullifier in nullifiers)
        return [replace(position, path=self._tree.path(position.place)) for position in found]


def known_secrets(wires: Iterable[bytes], own: Iterable[int] = ()) -> SecretOf:
    """Those that a log exposes, and some of one's `own`."""
    entries = map(decode_entry, wires)
    exposed = (from_word(entry.secret) for entry in entries if isinstance(entry, Exposed))
    by_leaf = {first_leaf(secret): secret for secret in (*own, *exposed)}
    return lambda opening: by_leaf.get(opening.leaf)
