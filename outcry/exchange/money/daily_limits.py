"""The rule by which only a part of some holdings may leave in a day.

The part is that of the least that was held on the day before. If midnight alone counted, an account
that pays in just before it and withdraws just after it would use up the room of every day.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.primitives.codec import Record, Unsigned

FLOOR_SIZES: Final = 10**7  # of a token or a fund may leave in any day; a size is about a cent
DEVELOPMENT_FLOOR_SIZES: Final = 10**10  # likewise on chains whose tokens are free
SMALL_PARTS: Final = 1_000  # an outflow of up to 1/N of the limit is small
RESERVE_PARTS: Final = 4  # small ones together may exceed the limit by 1/N of it


def floor_sizes(context: ExchangeContext) -> int:
    """The least daily limit of a token or a fund, in multiples of the tokens' `size_units`."""
    is_development = context.genesis.chain_id in DEVELOPMENT_CHAINS
    return DEVELOPMENT_FLOOR_SIZES if is_development else FLOOR_SIZES


class Limit(NamedTuple):
    """A day's limit of `units`, and the `room` that is left, which is below 0 in the reserve."""

    units: int
    room: int

    @property
    def small(self) -> int:
        """The largest outflow that may use the reserve."""
        return max(1, self.units // SMALL_PARTS)

    def small_room(self, taken: int = 0) -> int:
        """The largest small outflow that passes now, for an owner who has `taken` some today."""
        return max(0, min(self.small - taken, self.room + self.units // RESERVE_PARTS))

    @property
    def largest(self) -> int:
        """The largest outflow that passes now."""
        return max(self.room, self.small_room())


class Day(Record):
    """Day `number` of block time (UTC), and the units by token that must stay until it ends.

    So what is paid in makes room at once. `lowest` is the least that was held in it.
    """

    number: Unsigned
    staying: list[Unsigned]
    lowest: list[Unsigned]

    def next(self, time_ms: int, held: Sequence[int], floors: Sequence[int], parts: int) -> "Day":
        """The later day of this time, if it begins with `held`: 1/`parts` or a floor may leave."""
        number = time_ms // DAY_MS
        lowest = self.lowest if number == self.number + 1 else held
        staying = [
            max(0, units - max(units // parts, least))
            for units, least in zip(lowest, floors, strict=True)
        ]
        return Day(number, staying, list(held))

    def limit(self, token: int, held: int, floor: int, parts: int) -> Limit | None:
        """The limit that `next` has set with these terms; None if nothing has to stay."""
        staying = self.staying[token]
        return Limit(max(staying // (parts - 1), floor), held - staying) if staying else None

    def is_over(self, time_ms: int) -> bool:
        """Whether another one has begun by this time."""
        return time_ms // DAY_MS != self.number

    def after(self, token: int, held: int, fees: int = 0) -> "Day":
        """The day after an outflow has left `held` units; its `fees` have taken no room."""
        staying, lowest = list(self.staying), list(self.lowest)
        staying[token] = max(0, staying[token] - fees)
        lowest[token] = min(lowest[token], held)
        return Day(self.number, staying, lowest)

    def traded(self, token: int, units: int, held: int) -> "Day":
        """The day after an auction has brought this many units, or taken them if below 0, and left
        `held`. That takes no room, and makes none."""
        return self.after(token, held, -units)
