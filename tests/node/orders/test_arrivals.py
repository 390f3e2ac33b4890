"""Pushed envelopes are verified in turns, and a node knows when it cannot keep up."""

# ruff: noqa: ARG001  # a clock takes effect only as an argument

from contextlib import asynccontextmanager
from unittest.mock import AsyncMock, Mock

import pytest
import trio

from outcry.consensus import FetchEnvelopes
from outcry.node.agreement.agreement import Agreement
from outcry.node.orders.admission import arrivals
from outcry.node.orders.admission.arrivals import (
    AWAITED_MS_MAX,
    LATE_ITEMS_MIN,
    LATE_MS,
    TURN_ITEMS_MAX,
    PackedLine,
)
from outcry.node.orders.backpressure.forecast import WAIT_MS_MAX
from outcry.primitives import codec
from outcry.primitives.codec import Malformed

LATE_S = LATE_MS / 1_000


def push(line, sender, count, first=0):
    wires = [b"%d of %d" % (number, sender) for number in range(first, first + count)]
    line.offer(codec.encode(wires), sender)
    return wires


@asynccontextmanager
async def verifying(line, seconds_each=0.001, seconds_per_turn=0):
    """The envelopes that were verified, as (bytes, sender) in order."""
    verified = []

    async def take(pushed):
        await trio.sleep(seconds_per_turn + seconds_each * len(pushed))
        verified.extend(pushed.items())

    async with trio.open_nursery() as nursery:
        nursery.start_soon(line.run, take)
        yield verified
        nursery.cancel_scope.cancel()


async def test_envelopes_are_verified_in_the_order_of_their_coming(autojump_clock):
    line, expected = PackedLine(), []
    async with verifying(line, 0.01) as verified:
        for number, sender in enumerate((3, 1, 2, 1, 3, 3, 2)):
            expected += [(wire, sender) for wire in push(line, sender, 2, 2 * number)]
            await trio.sleep(0.001)
        await trio.sleep(1)
    assert verified == expected


async def test_a_validator_that_floods_delays_others_by_a_turn_and_closes_nothing(autojump_clock):
    line = PackedLine()
    async with verifying(line) as verified:
        flood = [wire for part in range(20) for wire in push(line, 1, 500, 500 * part)]
        await trio.sleep(1)
        honest = push(line, 2, 1)
        await trio.sleep(0.001 * (2 * TURN_ITEMS_MAX + 2))
        assert (honest[0], 2) in verified
        assert not line.is_behind()
        await trio.sleep(10)
    assert [wire for wire, sender in verified if sender == 1] == flood


async def test_a_flood_on_a_slow_node_does_not_make_an_honest_queue_late(autojump_clock):
    line = PackedLine()
    async with verifying(line, 0.002):
        for part in range(20):
            push(line, 1, 500, 500 * part)
        await trio.sleep(1)
        for beat in range(100):
            push(line, 2, 10, 10 * beat)
            await trio.sleep(0.05)
            assert not line.is_behind()


async def test_a_lasting_flood_does_not_make_two_busy_queues_late(autojump_clock):
    line = PackedLine()
    async with verifying(line):
        for part in range(20):
            push(line, 1, 500, 500 * part)
        await trio.sleep(WAIT_MS_MAX / 1_000)
        for beat in range(150):
            for sender in 2, 3:
                push(line, sender, 7, 7 * beat)
            await trio.sleep(0.02)
            assert not line.is_behind()


@pytest.mark.parametrize("senders", [3, 4, 15])
async def test_a_queue_that_was_late_once_catches_up_on_a_busy_node(autojump_clock, senders):
    line = PackedLine()
    async with verifying(line, 0, seconds_per_turn=0.06) as verified:
        push(line, 0, 300, 10_000)
        push(line, 0, 300, 20_000)
        for beat in range(150):
            pushed = [push(line, sender, 10, 10 * beat) for sender in range(senders)]
            await trio.sleep(0.02)
        await trio.sleep(LATE_S)
    assert (pushed[0][-1], 0) in verified


async def test_a_node_is_behind_until_what_two_validators_pushed_is_verified(autojump_clock):
    line = PackedLine()
    async with verifying(line, 0.01):
        push(line, 1, LATE_ITEMS_MIN)
        push(line, 2, LATE_ITEMS_MIN)
        assert not line.is_behind()
        await trio.sleep(1.1 * LATE_S)
        assert line.is_behind()
        await trio.sleep(1)
        assert not line.is_behind()


async def test_a_few_envelopes_that_wait_for_long_show_nothing(autojump_clock):
    line = PackedLine()
    for sender in range(4):
        push(line, sender, LATE_ITEMS_MIN - 1)
    await trio.sleep(10 * LATE_S)
    assert not line.is_behind()


async def test_a_full_queue_drops_messages_of_its_validator_alone(monkeypatch, autojump_clock):
    monkeypatch.setattr(arrivals, "QUEUE_BYTES_MAX", 100)
    line = PackedLine()
    kept = push(line, 1, 10)
    push(line, 1, 10, 10)
    kept += push(line, 2, 10)
    async with verifying(line) as verified:
        await trio.sleep(1)
        kept += push(line, 1, 10, 20)
        await trio.sleep(1)
    assert [wire for wire, _ in verified] == kept


async def test_what_is_no_list_of_envelopes_is_its_senders_fault():
    with pytest.raises(Malformed):
        PackedLine().offer(b"junk", 1)


@pytest.mark.parametrize(
    ("count", "seconds_each", "waited_s"),
    [(0, 1, 0), (500, 0.000_1, 2 * TURN_ITEMS_MAX * 0.000_1), (1, 60, AWAITED_MS_MAX / 1_000)],
)
async def test_a_fetch_waits_for_two_turns_at_most_and_not_for_long(
    autojump_clock, count, seconds_each, waited_s
):
    line = PackedLine()
    async with verifying(line, seconds_each):
        if count:
            push(line, 1, count)
        await line.wait_for_queued()
    assert trio.current_time() == pytest.approx(waited_s)


@pytest.mark.parametrize("absent", [(), (b"never pushed",)])
async def test_envelopes_that_only_wait_to_be_verified_are_not_fetched(autojump_clock, absent):
    line, fetch = PackedLine(), AsyncMock()
    node = Mock(intake=Mock(pushes=line), mempool=set(), sync=Mock(fetch_envelopes=fetch))

    async def take(pushed):
        await trio.sleep(0.01)
        node.mempool.update(pushed)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(line.run, take)
        under_way = push(line, 1, 2)
        await trio.sleep(0.001)
        wanted = *under_way, *push(line, 2, 2), *absent
        await Agreement._fetch_missing(node, FetchEnvelopes(wanted, (1, 2)))
        nursery.cancel_scope.cancel()
    fetched = [one.args for one in fetch.await_args_list]
    assert fetched == [(FetchEnvelopes(absent, (1, 2)),)] * len(absent)
