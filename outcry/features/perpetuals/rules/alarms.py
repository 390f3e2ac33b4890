"""Price alarms, which select the accounts that a price update may have brought to their limit.

    for margin in alarms.due(): ...      # all that may be at their limit now

An account's *slack* is how much it can lose before anything has to be done about it. No slack falls
by more than twice what a move of the marks is worth, on the account's positions and collateral
together. So it is safe within the same part of each mark, and has an alarm at the end of that.
Funding counts as a move against everybody, of twice its size.

Open orders set no alarms: they cost nothing, and neither would alarms that go off with every tick.
See `Liquidations.review_orders`.

Alarms only save work. They are in no snapshot, and looking at an account for nothing changes
nothing: so nodes whose alarms differ come to the same results.
"""

from __future__ import annotations

from heapq import heapify, heappop, heappush
from typing import TYPE_CHECKING, Final

from outcry.features.perpetuals.rules.margin import SCALE, Contract, Margin, up

if TYPE_CHECKING:
    from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse

ROUNDING_UNITS: Final = 16  # more than a slack loses by rounding, in all markets together
OUTDATED_ITEMS_MAX: Final = 1_024  # alarms beyond as many as were in use; then they are let go of

_STAMP_BITS: Final = 40
_STAMPS: Final = (1 << _STAMP_BITS) - 1


class _Queue:
    """The alarms for a fall (`sign` -1) or a rise (1) of one mark, the nearest first.

    Each is one integer: the reading of `gauge` beyond which it goes off, then its stamp.
    """

    def __init__(self, contract: Contract, sign: int) -> None:
        self.contract: Final = contract
        self.sign: Final = sign
        self.heap: list[int] = []
        self.room = OUTDATED_ITEMS_MAX
        self.gauge = 0

    def read(self) -> None:
        """Let the gauge say how far the mark has come in this direction, funding included."""
        contract = self.contract
        self.gauge = self.sign * contract.mark + up(2 * contract.drift, SCALE * contract.tick_units)

    def add(self, slack: int, exposed: int, stamp: int) -> None:
        """The gauge is rounded up, so a tick is left out."""
        ticks = self.contract.mark * slack // exposed - 1
        heappush(self.heap, (self.gauge + ticks << _STAMP_BITS) + stamp)


class Alarms:
    """The price alarms of all margins of a clearing house.

    `near` are at their limit, and have none.
    """

    def __init__(self, clearing: Clearinghouse) -> None:
        self.near: Final[set[Margin]] = set()
        self._clearing: Final = clearing
        self._falls: Final[dict[Contract, _Queue]] = {}
        self._rises: Final[dict[Contract, _Queue]] = {}
        self._watched: Final[dict[int, Margin]] = {}  # by the stamp of its newest alarms
        self._stamps = 0

    def watch(self, contract: Contract) -> None:
        """There is one more."""
        self._falls[contract], self._rises[contract] = _Queue(contract, -1), _Queue(contract, 1)

    def due(self) -> list[Margin]:
        """All margins that may be at their limit at the present marks; the others have alarms."""
        found, watched = self._clearing.changed | self.near, self._watched
        self._clearing.changed.clear()
        for queue in [*self._falls.values(), *self._rises.values()]:
            queue.read()
            if len(queue.heap) > queue.room:
                queue.heap = [alarm for alarm in queue.heap if alarm & _STAMPS in watched]
                queue.room = 2 * len(queue.heap) + OUTDATED_ITEMS_MAX
                heapify(queue.heap)
            heap, reached = queue.heap, queue.gauge << _STAMP_BITS
            for _ in range(len(heap)):
                if heap[0] >= reached:
                    break
                margin = watched.pop(heappop(heap) & _STAMPS, None)
                if margin is not None:
                    found.add(margin)
        self.near.clear()
        self.near.update([margin for margin in found if not self._set(margin)])
        return list(self.near)

    def _set(self, margin: Margin) -> bool:
        """Give a margin new alarms; False if it has no slack for any."""
        self._watched.pop(margin.stamp, None)
        if not margin.positions:
            return margin.cash >= 0
        slack = slack_of(margin) - ROUNDING_UNITS
        if slack <= 0:
            return False
        self._stamps = margin.stamp = stamp = self._stamps + 1 & _STAMPS
        self._watched[stamp] = margin
        exposed = margin.notional()
        for contract, lots in margin.posted.items():
            exposed += lots * contract.lot_worth
        exposed *= 2
        for contract, position in margin.positions.items():
            queues = self._falls if position.size > 0 else self._rises
            queues[contract].add(slack, exposed, stamp)
        for contract in margin.posted:
            self._falls[contract].add(slack, exposed, stamp)
        return True


def slack_of(margin: Margin) -> int:
    """Return a margin's slack: below 0 if it lacks maintenance margin or has a negative value."""
    value, needed = margin.standing()
    return min(value, value + margin.backing() - needed) if margin.posted else value - needed
