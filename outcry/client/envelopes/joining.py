"""Decides which calls of a program share an envelope, and when it is sent. No I/O, no clock.

    queue.add(Call(account, actions, lifetime_blocks, now_s))
    if queue.due_s() <= now_s:
        calls = queue.take(now_s)       # send their actions in one envelope
        queue.answered()                # once a node has accepted or refused it

One envelope is under way at a time, so a retry is never overtaken. While calls overlap, envelopes
also keep an interval: otherwise they would stay small until the node is saturated.
"""

import math
from collections.abc import Sequence
from typing import Generic, TypeVar

from outcry.client.envelopes.refusals import order_of
from outcry.client.faults import NotSent
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    Action,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Fence,
    Iceberg,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
)
from outcry.primitives import codec
from outcry.primitives.sealing import PLAIN_BYTES_MAX

JOIN_S = 0.05  # the default interval between envelopes that are not full, while calls overlap
JOIN_S_MAX = 1.0  # a longer one is refused
WAITING_CALLS_MAX = 4_096  # more: refused with E866; cancels only at twice as many

JOINABLE = frozenset(
    {Place, Reduce, PlaceUntil, Iceberg, Replace, Cancel, CancelClient, CancelAll, CancelAfter}
)
"""Actions that need the same scope, fit a seal, place one order at most, and fail on their own."""

CANCELS = frozenset({Cancel, CancelClient, CancelAll, CancelAfter, Fence})
"""Actions that are better late than never: a call with only these is not dropped while it waits."""

Level = tuple[int, int]  # a market and a price


def level_of(action: Action) -> Level | None:
    """The market and price of the order that a joinable action may place."""
    order = action if isinstance(action, Replace) else order_of(action)
    return None if order is None else (order.market, order.price)


class Call:
    """The actions of one call, made at `since_s`. They always stay in one envelope."""

    def __init__(
        self, account: bytes, actions: Sequence[Action], lifetime_blocks: int, since_s: float
    ) -> None:
        self.account = account
        self.actions = tuple(actions)
        self.lifetime_blocks = lifetime_blocks
        self.since_s = since_s
        self.is_joinable = JOINABLE.issuperset(map(type, actions))
        self.is_cancel = CANCELS.issuperset(map(type, actions))


C = TypeVar("C", bound=Call)


class _Contents:
    """What the calls of one envelope have used of it."""

    def __init__(self) -> None:
        self._actions = self._bytes = 0
        self._placed: set[Level | None] = set()
        self._replaced: set[Level | None] = set()

    def add(self, call: Call) -> bool:
        """Count a call, and return whether it still fits.

        A `Replace` may or may not make a new order. So it shares its level with no other call, or
        nobody could tell whose an order is.
        """
        placed = set(map(level_of, call.actions))
        replaced = {level_of(action) for action in call.actions if isinstance(action, Replace)}
        if placed & self._replaced or replaced & self._placed:
            return False
        self._placed |= placed
        self._replaced |= replaced
        self._actions += len(call.actions)
        self._bytes += len(codec.encode(call.actions)) + 1  # a longer list has a longer header
        return self._actions <= ACTIONS_ITEMS_MAX and self._bytes <= PLAIN_BYTES_MAX


class JoinQueue(Generic[C]):
    """The calls of one trading key that wait for an envelope, oldest first."""

    def __init__(self, interval_s: float = JOIN_S) -> None:
        self._interval_s = interval_s
        self._calls: dict[C, None] = {}
        self._actions = 0
        self._alone = 0  # calls that are not joinable
        self._taken_s = -math.inf
        self._is_under_way = False
        self._is_overlapping = False

    def waiting(self) -> list[C]:
        """All calls that were not taken yet."""
        return list(self._calls)

    def add(self, call: C) -> None:
        """Queue a call. Errors: `NotSent` if too many wait."""
        if len(self._calls) >= WAITING_CALLS_MAX * (2 if call.is_cancel else 1):
            raise NotSent(f"{len(self._calls)} calls wait for an envelope already")
        self._calls[call] = None
        self._actions += len(call.actions)
        self._alone += not call.is_joinable
        self._is_overlapping |= self._is_under_way

    def remove(self, call: C) -> None:
        """Withdraw a call, unless it was taken."""
        if call in self._calls:
            del self._calls[call]
            self._actions -= len(call.actions)
            self._alone -= not call.is_joinable

    def due_s(self) -> float:
        """When to `take` the next envelope; infinity if no call waits, or one is under way."""
        if self._is_under_way or not self._calls:
            return math.inf
        was_left_over = next(iter(self._calls)).since_s < self._taken_s
        is_complete = was_left_over or self._alone or self._actions >= ACTIONS_ITEMS_MAX
        if is_complete or not self._is_overlapping:
            return -math.inf
        return self._taken_s + self._interval_s

    def take(self, now_s: float) -> list[C]:
        """The calls of the next envelope, which is under way until `answered`."""
        calls = self._next_calls()
        for call in calls:
            self.remove(call)
        self._taken_s = now_s
        self._is_under_way = True
        self._is_overlapping = len(calls) > 1
        return calls

    def answered(self) -> None:
        """Note that the envelope under way was accepted, refused or given up."""
        self._is_under_way = False

    def _next_calls(self) -> list[C]:
        """The oldest call and those that join it. They pass only other accounts' joinable calls."""
        first, contents, calls = next(iter(self._calls)), _Contents(), []
        for call in self._calls:
            if not call.is_joinable:
                break
            if call.account != first.account:
                continue
            if call.lifetime_blocks != first.lifetime_blocks or not contents.add(call):
                break
            calls.append(call)
        return calls or [first]
