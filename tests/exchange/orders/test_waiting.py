"""The queue of what waits for a price against a plain list, over long random lives."""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.orders.waiting import Queue, Waiting
from outcry.exchange.types.actions import Conditional, Trigger
from tests.exchange.world import sell

STEPS = 300


class PlainList:
    """[number, trigger, trail, whether it moves already], searched each time."""

    def __init__(self, when: Trigger) -> None:
        self.falls = when is Trigger.FALLS
        self.items: list[list[int]] = []

    def reached(self, price: int) -> list[int]:
        beyond = [
            item for item in self.items if (price <= item[1] if self.falls else price >= item[1])
        ]
        beyond.sort(key=lambda item: (-item[1] if self.falls else item[1], item[0]))
        self.items = [item for item in self.items if item not in beyond]
        return [item[0] for item in beyond]

    def end_block(self, last: int) -> None:
        for item in self.items:
            _, trigger, trail, moves = item
            if trail and moves and last:
                item[1] = max(trigger, last - trail) if self.falls else min(trigger, last + trail)
            item[3] = True


@pytest.mark.parametrize("when", Trigger)
@given(st.integers(0, 2**64 - 1))
def test_a_queue_does_what_a_plain_list_does(when, seed):
    dice, queue, plain = Random(seed), Queue(when), PlainList(when)
    waiting: dict[int, Waiting] = {}
    middle = 500
    for number in range(1, STEPS):
        kind, away = dice.random(), 1 if when is Trigger.RISES else -1
        middle += dice.randint(-3, 3)
        if kind < 0.5:
            trigger, trail = middle + away * dice.randint(1, 40), dice.choice([0, *range(9)])
            action = Conditional(sell(1, 1), when, trigger, trail, "")
            waiting[number] = Waiting(number, None, action, 0, 0, None)
            queue.add(waiting[number])
            plain.items.append([number, trigger, trail, False])
        elif kind < 0.6 and waiting:
            gone = dice.choice(list(waiting))
            queue.remove(waiting.pop(gone))
            plain.items = [item for item in plain.items if item[0] != gone]
        elif kind < 0.8:
            found = [item.number for item in queue.reached(middle)]
            assert found == plain.reached(middle)
            waiting = {name: item for name, item in waiting.items() if name not in found}
        else:
            last = dice.choice([0, middle, middle])
            queue.end_block(last)
            plain.end_block(last)
        assert {name: item.price for name, item in waiting.items()} == {
            item[0]: item[1] for item in plain.items
        }
        assert len(queue) == len(waiting)
