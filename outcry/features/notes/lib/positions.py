"""A wallet's positions: it finds them in the log by their salts, and follows them by their secrets.

    opening = new_opening(viewing, watch_key, salt)
    for before, own in positions.read(entry, place): ...

A secret follows from the viewing key, the salt and the watch key to which it is sealed. So if a
node names a watch key of its own, what it reads never becomes a position of the wallet. Positions
have no origin: they take notes of any, and validators never see one.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from outcry.features.loans.lib.positions import Positions
from outcry.features.loans.lib.sealing import first_leaf, seal
from outcry.features.notes.lib.keys import ViewingKey, derive_scalar
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.codec import Bytes32, Record
from outcry.primitives.notes.entries import Exposed, Opened, PoolEntry, Round
from outcry.primitives.notes.formulas import NO_ORIGIN, address_of, blank_of
from outcry.primitives.notes.operations import Opening
from outcry.privacy.statements import Position


@dataclass(frozen=True, slots=True)
class OwnPosition:
    """A wallet's `number`th position, from 1, as it is `now`; that has no path.

    If it `is_exposed`, everybody can read it, for ever.
    """

    number: int
    randomness: int
    now: Position
    liquidations: int = 0
    is_exposed: bool = False

    def began_as(self, opening: Opening) -> bool:
        """Whether this loan operation has opened it."""
        return first_leaf(self.now.secret) == opening.leaf


class SavedPosition(Record):
    """The stored form of an `OwnPosition`; `scalars` are its randomness, its secret and `since`."""

    scalars: tuple[Bytes32, Bytes32, Bytes32]
    pledges: list[int]
    debt: int
    place: int
    liquidations: int
    is_exposed: bool


class OwnPositions:
    """The positions of one viewing key, after the entries that it was given."""

    def __init__(self, viewing: ViewingKey, saved: Iterable[SavedPosition] = ()) -> None:
        self._viewing = viewing
        self._table = Positions()
        self._by_secret: dict[int, OwnPosition] = {}
        for one in saved:
            randomness, secret, since = map(from_word, one.scalars)
            now = Position(tuple(one.pledges), one.debt, secret, since, one.place, ())
            self._add(randomness, self._table.keep(now), one.liquidations, one.is_exposed)

    def all(self) -> list[OwnPosition]:
        """In the order of their numbers."""
        return list(self._by_secret.values())

    def saved(self) -> list[SavedPosition]:
        """All that it holds."""
        return [_saved(one) for one in self.all()]

    def read(self, entry: PoolEntry, place: int) -> Sequence[tuple[Position, OwnPosition]]:
        """What was before, and what is now, of each that an entry changes; its leaves begin at
        `place`."""
        if isinstance(entry, Opened):
            self._recognise(entry.opening, place)
        elif isinstance(entry, Exposed) and (own := self._by_secret.get(from_word(entry.secret))):
            self._by_secret[own.now.secret] = replace(own, is_exposed=True)
        changes = []
        for before, now in self._table.follow(entry, place):
            own = self._by_secret[now.secret]
            own = replace(own, now=now, liquidations=own.liquidations + isinstance(entry, Round))
            self._by_secret[now.secret] = own
            changes.append((before, own))
        return changes

    def _recognise(self, opening: Opening, place: int) -> None:
        """Anybody can open a copy of a position; only the first one counts."""
        randomness, secret = _secrets(self._viewing, opening.key, opening.salt)
        if secret not in self._by_secret and first_leaf(secret) == opening.leaf:
            self._add(randomness, self._table.open(secret, place), 0, False)

    def _add(self, randomness: int, now: Position, liquidations: int, is_exposed: bool) -> None:
        number = len(self._by_secret) + 1
        self._by_secret[now.secret] = OwnPosition(number, randomness, now, liquidations, is_exposed)


def new_opening(viewing: ViewingKey, watch_key: bytes, salt: bytes) -> Opening:
    """The loan operation that opens a position of this key; the salt is random."""
    _, secret = _secrets(viewing, watch_key, salt)
    return Opening(first_leaf(secret), watch_key, seal(to_word(secret), watch_key), salt)


def _secrets(viewing: ViewingKey, watch_key: bytes, salt: bytes) -> tuple[int, int]:
    """(randomness, z)"""
    randomness = derive_scalar(to_word(viewing.reading), "position", watch_key + salt)
    return randomness, blank_of(NO_ORIGIN, address_of(viewing.owner, randomness))


def _saved(own: OwnPosition) -> SavedPosition:
    now = own.now
    scalars = to_word(own.randomness), to_word(now.secret), to_word(now.since)
    state = list(now.pledges), now.debt, now.place
    return SavedPosition(scalars, *state, own.liquidations, own.is_exposed)
