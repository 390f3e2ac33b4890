"""The ordered events of the current block, which features can read before the block is over.

tape.emit(event)
for event in tape.take_stirred(): ...       # what concerns those who wait for prices
events = tape.drain()                       # with the block's end
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.exchange.types.events import Event, Filled
from outcry.exchange.work.meter import WorkMeter

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account


class Tape:
    """The events of a block so far.

    `touched` collects the accounts whose state changes; an account that acts itself is added by
    the caller, which knows it anyway. `stirred` is not 0 when there is something to take by
    `take_stirred`.
    """

    def __init__(self) -> None:
        self.touched: set[Account] = set()
        self.stirred = 0
        self._events: list[Event] = []
        self.meter = WorkMeter(self._events)
        self.emit = self._events.append

    def drain(self) -> tuple[Event, ...]:
        """The events since the last call, in order; also forgets who was touched."""
        events = tuple(self._events)
        self._events.clear()
        self.meter.add(len(events))  # so that its count never falls
        self.stirred = 0
        self.touched.clear()
        return events

    def stir(self) -> None:
        """Let the next events be taken, whatever market they are of."""
        if not self.stirred:
            self.stirred = len(self._events) + 1

    def take_stirred(self) -> list[Event]:
        """The events since an order of a watched market first met others, or was taken out of the
        book; each is given once."""
        events = self._events[self.stirred - 1 :] if self.stirred else []
        self.stirred = 0
        return events

    @property
    def emitted(self) -> int:
        """The number of events in this block so far."""
        return len(self._events)

    def insert(self, place: int, events: list[Event]) -> None:
        """Add events as if they had come when `emitted` was `place`."""
        self._events[place:place] = events
        if self.stirred > place:
            self.stirred += len(events)

    @property
    def newest(self) -> Event:
        """What happened last in this block, in which something has."""
        return self._events[-1]

    def fills(self) -> list[Filled]:
        """The trades since the last `drain`, in order."""
        return [event for event in self._events if isinstance(event, Filled)]
