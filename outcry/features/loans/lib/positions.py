"""Follows positions through the pool's log. Their secrets z are all that it needs.

    positions.open(secret, place)
    for before, after in positions.follow(entry, place): ...

It holds no paths: a `Position` here has an empty one.
"""

from collections.abc import Sequence
from typing import Final

from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import Dealing, PoolEntry, Round
from outcry.primitives.notes.operations import NO_COLLATERAL, Change, Quote
from outcry.privacy.statements import Position, seizure

_POSITION_AT: Final = 2  # among the nullifiers of a spending, and among its leaves


class Positions:
    """The current state of the positions that are followed, `by_nullifier`."""

    def __init__(self) -> None:
        self.by_nullifier: dict[bytes, Position] = {}

    def open(self, secret: int, place: int) -> Position:
        """Follow the empty position at a place."""
        return self.keep(Position(NO_COLLATERAL, 0, secret, 0, place, ()))

    def keep(self, position: Position) -> Position:
        """Follow a position from now on."""
        self.by_nullifier[to_word(position.nullifier)] = position
        return position

    def follow(self, entry: PoolEntry, place: int) -> list[tuple[Position, Position]]:
        """Take an entry whose leaves begin at `place`; (before, after) of each that it changes."""
        changes = []
        if isinstance(entry, Round):
            for at, (used, _) in enumerate(entry.positions, place):
                if before := self.by_nullifier.pop(used, None):
                    changes.append((before, _seized(before, from_word(used), entry.quote, at)))
        elif isinstance(entry, Dealing) and isinstance(entry.deed, Change):
            used = entry.nullifiers[_POSITION_AT]
            if before := self.by_nullifier.pop(used, None):
                after = _changed(before, from_word(used), entry, entry.deed, place + _POSITION_AT)
                changes.append((before, after))
        return [(before, self.keep(after)) for before, after in changes]

    def weak(self, quote: Quote, unpriced: Sequence[int] = ()) -> list[bytes]:
        """The nullifiers of those that can be liquidated at a quote with ceilings in the `unpriced`
        slots.

        It looks at all of them with each new price, and so spells `cover.worth` out.
        """
        limit, (first, second, third, fourth) = cover.liquidation_limit(quote.index), quote.prices
        return [
            nullifier
            for nullifier, position in self.by_nullifier.items()
            for a, b, c, d in [position.pledges]
            if a * first + b * second + c * third + d * fourth < position.debt * limit
            and (
                _may_share_round(position, quote, unpriced)
                or cover.takes_all(position.pledges, position.debt, quote)
            )
        ]

    def round_of(self, weak: list[bytes], quote: Quote, unpriced: Sequence[int]) -> list[bytes]:
        """The first of some weak positions, and those that can be in one round with it."""
        shared = [one for one in weak if _may_share_round(self.by_nullifier[one], quote, unpriced)]
        return shared if shared[:1] == weak[:1] else weak[:1]


def health_percent(position: Position, quote: Quote) -> int | None:
    """The collateral in percent of what the debt needs: below 100 it is weak. None without debt."""
    needed = position.debt * cover.liquidation_limit(quote.index)
    return cover.worth(position.pledges, quote.prices) * 100 // needed if needed else None


def _may_share_round(position: Position, quote: Quote, unpriced: Sequence[int]) -> bool:
    """Whether a weak position loses only little of the collateral without a good price."""
    if not any(position.pledges[slot] for slot in unpriced):
        return True
    taken = seizure(position, quote.prices, cover.seizure_factor(quote.index)).taken
    return cover.is_minor(taken, position.debt, quote, unpriced)


def _changed(before: Position, used: int, entry: Dealing, change: Change, place: int) -> Position:
    """The change of collateral may be below 0, so it is added modulo the order, as in the proof."""
    deposit = from_word(entry.told) - poseidon(before.secret, used)
    slots = zip(before.pledges, change.slots, strict=True)
    collateral = tuple((units + slot * deposit) % ORDER for units, slot in slots)
    return Position(collateral, before.debt + change.debt, before.secret, used, place, ())


def _seized(before: Position, used: int, quote: Quote, place: int) -> Position:
    taken = seizure(before, quote.prices, cover.seizure_factor(quote.index)).taken
    rest = tuple(units - gone for units, gone in zip(before.pledges, taken, strict=True))
    return Position(rest, 0, before.secret, used, place, ())
