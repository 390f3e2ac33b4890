"""Envelopes are checked where that costs least, and a fault is the answer for its envelope."""

import threading

import pytest

from outcry.exchange.types.faults import BadSignature, MalformedEnvelope
from outcry.node.orders.admission.lane import AT_ONCE_ITEMS_MAX, Lane


def where(_item):
    return threading.current_thread()


def refuse_odd(item):
    if item % 2:
        raise BadSignature(f"{item} is odd")
    return item


async def test_a_few_are_checked_without_a_thread_and_more_in_one():
    lane, here = Lane(1), threading.current_thread()
    assert await lane.run(where, range(AT_ONCE_ITEMS_MAX)) == [here] * AT_ONCE_ITEMS_MAX
    assert here not in await lane.run(where, range(AT_ONCE_ITEMS_MAX + 1))


async def test_of_quick_checks_more_are_done_without_a_thread():
    lane, here = Lane(1), threading.current_thread()
    assert await lane.run(where, range(8), 8) == [here] * 8


async def test_what_takes_long_never_holds_up_the_event_loop():
    assert threading.current_thread() not in await Lane(1).run_long(where, [1])


@pytest.mark.parametrize("count", [AT_ONCE_ITEMS_MAX, 8])
async def test_a_fault_is_the_answer_for_its_own_envelope(count):
    found = await Lane(1, fatal=(MalformedEnvelope,)).run(refuse_odd, range(count))
    assert [item if isinstance(item, int) else item.code for item in found] == [
        BadSignature.code if item % 2 else item for item in range(count)
    ]


@pytest.mark.parametrize("count", [AT_ONCE_ITEMS_MAX, 8])
async def test_a_fatal_fault_ends_its_batch(count):
    seen = []

    def check(item):
        seen.append(item)
        return refuse_odd(item)

    with pytest.raises(BadSignature):
        await Lane(1, fatal=(BadSignature,)).run(check, range(count))
    assert seen == [0, 1]
