"""The queues of one market's conditional orders, with the next to trigger first.

    queue = Queue(Trigger.FALLS)
    queue.add(waiting)
    queue.reached(price)          # those that a trade at this price triggers
    queue.end_block(price)        # the trailing ones follow the last price of the block

Prices are *signed* in here: negated where a rise is waited for. So the greatest trigger comes next,
and that of a trailing order is the greatest price since, less its distance.

Trailing orders that have seen the same best price move together, as one `Group`. A price beyond the
best ones of several groups makes one of them, and the fewer orders join the more. So an order is
touched a few times in its life, however long a trend is, and however many wait: nobody can make
every block slower by letting many orders trail.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Callable
from dataclasses import dataclass, field
from operator import attrgetter
from typing import TYPE_CHECKING

from outcry.exchange.types.actions import PRICE_TICKS_MAX, Conditional, Place, Trigger

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.action_context import ActionContext

_NEVER = -PRICE_TICKS_MAX - 1  # no trade is so low


@dataclass(slots=True, eq=False)
class Waiting:
    """A conditional order. `number` names it while it waits; the order placed has another.

    other  the number of the order with which it ends, 0 without one,
    left   the lots of that which are unfilled,
    shares and whether any were filled since this one came
    end    what ends it, for a reason
    trade  the one that triggered it, 0 before
    group  those that move with it
    """

    number: int
    request: ActionContext
    action: Conditional
    other: int
    left: int
    end: Callable[[Waiting, str], None]
    shares: bool = False
    trade: int = 0
    group: Group = field(init=False)

    @property
    def place(self) -> tuple[int, int]:
        """Among those that move with it: the greatest is the nearest to its trigger, or the older
        of two."""
        return -self.action.trail, -self.number

    def cancel(self) -> None:
        """Let it wait no longer; nothing is placed."""
        self.end(self, "cancelled")

    @property
    def account(self) -> Account:
        return self.request.account

    @property
    def order(self) -> Place:
        return self.action.order

    @property
    def market(self) -> int:
        return self.order.market

    @property
    def size(self) -> int:
        """The lots that will be placed: once the other one trades, no more than are left of it."""
        size = self.action.order.size
        return min(size, self.left) if self.shares else size

    @property
    def price(self) -> int:
        """The one that triggers it now."""
        return abs(self.group.best - self.action.trail)

    @property
    def limit(self) -> int:
        """The price of what will be placed, 0 for none: it has moved with its trigger."""
        request = self.action
        if not request.order.price:
            return 0
        return min(max(1, request.order.price + self.price - request.price), PRICE_TICKS_MAX)


class Group:
    """A group of conditional orders whose triggers move together, by place; a fixed one is alone.

    `best` is the best signed price that they have seen. `rank` is the place of the next one among
    all that wait: its signed trigger, and its age.
    """

    __slots__ = ("best", "orders", "rank")

    def __init__(self, best: int) -> None:
        self.best = best
        self.orders: list[Waiting] = []
        self.rank = (best, 0)


_best, _place, _rank = attrgetter("best"), attrgetter("place"), attrgetter("rank")


class Queue:
    """The conditional orders of one market that wait for a rise, or those that wait for a fall.

    `nearest` is the signed price that triggers the next order. `_groups` are all by rank.
    `_trailing` are those that move, by their best price, which no two share; those in `_fresh` came
    with this block, and move from the next one on.
    """

    def __init__(self, when: Trigger) -> None:
        self.nearest = _NEVER
        self._sign = 1 if when is Trigger.FALLS else -1
        self._groups: list[Group] = []
        self._trailing: list[Group] = []
        self._fresh: list[Group] = []

    def __len__(self) -> int:
        return sum(len(group.orders) for group in self._groups)

    def add(self, waiting: Waiting) -> None:
        """Let an order wait that is in no queue yet."""
        action = waiting.action
        waiting.group = group = Group(self._sign * action.price + action.trail)
        group.orders.append(waiting)
        self._enter(group)
        if action.trail:
            self._fresh.append(group)

    def bring_back(self, waiting: Waiting, best: int) -> None:
        """Let an order wait on that has seen `best` so far, with those that have seen the same."""
        at = bisect_left(self._trailing, best, key=_best)
        moves = bool(waiting.action.trail)
        if moves and at < len(self._trailing) and self._trailing[at].best == best:
            group = self._trailing[at]
            self._leave(group)
        else:
            group = Group(best)
            if moves:
                self._trailing.insert(at, group)
        waiting.group = group
        insort(group.orders, waiting, key=_place)
        self._enter(group)

    def remove(self, waiting: Waiting) -> None:
        """Let an order wait no longer."""
        group = waiting.group
        self._leave(group)
        del group.orders[bisect_left(group.orders, waiting.place, key=_place)]
        self._enter(group)

    def reached(self, price: int) -> list[Waiting]:
        """Take out those that a trade at `price` triggers, the nearest first, then the oldest."""
        found = []
        while self.nearest >= self._sign * price:
            group = self._groups[-1]
            self._leave(group)
            waiting = group.orders.pop()
            waiting.group = Group(group.best)  # it does not move with the others any more
            found.append(waiting)
            self._enter(group)
        return found

    def end_block(self, last: int) -> None:
        """Move the trailing orders by the last price of a block, 0 if there was none."""
        best = self._sign * last if last else _NEVER
        moving = self._trailing[: bisect_left(self._trailing, best, key=_best)]
        del self._trailing[: len(moving)]
        if moving:
            self._join(moving, best)
        for group in self._fresh:
            if group.orders:
                self._join([group], group.best)
        self._fresh.clear()

    def _join(self, groups: list[Group], best: int) -> None:
        """Have groups move from now on as one, with that which has seen the same best price."""
        at = bisect_left(self._trailing, best, key=_best)
        if at < len(self._trailing) and self._trailing[at].best == best:
            groups.append(self._trailing.pop(at))
        for group in groups:
            self._leave(group)
        largest = max(groups, key=lambda group: len(group.orders))
        for group in groups:
            for waiting in group.orders if group is not largest else ():
                waiting.group = largest
                insort(largest.orders, waiting, key=_place)
        largest.best = best
        self._trailing.insert(at, largest)
        self._enter(largest)

    def _enter(self, group: Group) -> None:
        """Put a group where its next order belongs; one without orders is gone."""
        if group.orders:
            first = group.orders[-1]
            group.rank = group.best - first.action.trail, -first.number
            insort(self._groups, group, key=_rank)
        else:
            at = bisect_left(self._trailing, group.best, key=_best)
            if at < len(self._trailing) and self._trailing[at] is group:
                del self._trailing[at]
        self._look_ahead()

    def _leave(self, group: Group) -> None:
        del self._groups[bisect_left(self._groups, group.rank, key=_rank)]
        self._look_ahead()

    def _look_ahead(self) -> None:
        self.nearest = self._groups[-1].rank[0] if self._groups else _NEVER
