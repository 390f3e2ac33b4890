"""All positions whose secrets somebody knows, and the tree that they are in.

watcher = Watcher(keeper.secret_of)      # a validator
watcher = Watcher.of_exposed(entries)    # anybody
watcher.read(entries[watcher.entries :])
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Self

from outcry.features.loans.lib.positions import Positions
from outcry.features.loans.lib.sealing import first_leaf
from outcry.primitives.bn254.field import from_word
from outcry.primitives.notes.entries import Exposed, Opened, decode_entry, leaves_of
from outcry.primitives.notes.operations import Opening
from outcry.primitives.notes.tree import NoteTree
from outcry.primitives.runtime.buffers import NewBuffer
from outcry.privacy.statements import Position

SecretOf = Callable[[Opening], int | None]
"""Gives the z of a new position, if it is known."""


class Watcher:
    """A reader of the pool's log: the `positions` whose secrets it knows, after the first
    `entries`. `unread` counts the others; `exposed` are the public secrets."""

    def __init__(self, secret_of: SecretOf, new_buffer: NewBuffer = bytearray) -> None:
        self._secret_of = secret_of
        self._tree = NoteTree(new_buffer=new_buffer)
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
        for entry in map(decode_entry, wires):
            place = self._tree.size + len(leaves)
            if isinstance(entry, Opened):
                if (secret := self._secret_of(entry.opening)) is None:
                    self.unread += 1
                else:
                    self.positions.open(secret, place)
            elif isinstance(entry, Exposed):
                self.exposed.add(from_word(entry.secret))
            else:
                self.positions.follow(entry, place)
            leaves += leaves_of(entry)
            self.entries += 1
        self._tree.append(leaves)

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
