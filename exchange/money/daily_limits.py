"""The rule by which only a part of some holdings may leave in a day.

The part is that of the least that was held on the day before. If midnight alone counted, an account
that pays in just before it and withdraws just after it would use up the room of every day.
"""

from collections.abc import Sequence

from outcry.exchange.money.conservation import DAY_MS
from outcry.primitives.codec import Record, Unsigned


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
