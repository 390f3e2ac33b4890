"""The shielded pool's limits: on outflow per day, and on work per second of block time.

An attacker who can forge proofs gets a quarter of the pool a day, and others have time to notice.
What is refused waits in its notes and not in a queue, where a forger would be first for all days to
come.

The quarter is that of the least that the pool held on the day before. If midnight alone counted,
an account that shields just before it and withdraws just after it would use up the room of every
day.
"""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.money.conservation import DAY_MS
from outcry.primitives.codec import Record, Unsigned

DAY_PARTS: Final = 4  # 1/N may leave in a day, or the `day_units`; more: E126
SECOND_ITEMS_MAX: Final = 200  # proofs, and as many shieldings; more: E130
SAVED_MS_MAX: Final = 2_000  # what a quiet time leaves unused counts for so long


class Rate:
    """A rate limit in block time: all that it has allowed has used up the time to `used_ms`."""

    def __init__(self, used_ms: int = -SAVED_MS_MAX, per_second: int = SECOND_ITEMS_MAX) -> None:
        self.used_ms = used_ms
        self._step_ms = 1_000 // per_second

    def room(self, time_ms: int) -> int:
        """How many more a block of this time may have."""
        return min(time_ms - self.used_ms, SAVED_MS_MAX) // self._step_ms

    def use(self, time_ms: int) -> None:
        """Count one, for which there is room."""
        self.used_ms = max(self.used_ms, time_ms - SAVED_MS_MAX) + self._step_ms


def exempt(fee: int, network_fee: int) -> int:
    """The units of a spend's fee that take no room of the day, so that payments go on without any:
    the network's, and as many of the relayer's."""
    return min(fee, 2 * network_fee)


class Day(Record):
    """Day `number` of block time (UTC), and the units by token that stay in the pool until it ends.

    So what is shielded makes room at once. `lowest` is the least that the pool has held in it.
    """

    number: Unsigned
    staying: list[Unsigned]
    lowest: list[Unsigned]

    def next(self, time_ms: int, hidden: Sequence[int], day_units: Sequence[int]) -> "Day":
        """The later day of this time, if the pool holds `hidden` when it begins."""
        number = time_ms // DAY_MS
        held = self.lowest if number == self.number + 1 else hidden
        staying = [
            max(0, units - max(units // DAY_PARTS, least))
            for units, least in zip(held, day_units, strict=True)
        ]
        return Day(number, staying, list(hidden))

    def is_over(self, time_ms: int) -> bool:
        """Whether another one has begun by this time."""
        return time_ms // DAY_MS != self.number

    def after(self, token: int, hidden: int, fees: int) -> "Day":
        """The day after a spend has left `hidden` units; its `exempt` fees have taken no room."""
        staying, lowest = list(self.staying), list(self.lowest)
        staying[token] = max(0, staying[token] - fees)
        lowest[token] = min(lowest[token], hidden)
        return Day(self.number, staying, lowest)

    def traded(self, token: int, units: int, hidden: int) -> "Day":
        """The day after an auction has brought the pool this many units, or taken them if below 0,
        and left it `hidden`. That takes no room, and makes none."""
        return self.after(token, hidden, -units)
