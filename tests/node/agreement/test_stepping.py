"""The task that has read a message steps the replica."""

from contextlib import asynccontextmanager
from math import inf
from unittest.mock import Mock, patch

import pytest
import trio
import trio.testing

from outcry.consensus import Broadcast, Entry, Kind, Persist, Received
from outcry.consensus.faults import DoppelgangerSeen
from outcry.node.agreement import driver as module
from outcry.node.agreement.driver import Driver
from tests.waiting import until

CALLBACKS = dict.fromkeys(("fetch_envelopes", "fetch_chain", "checkpoint", "epoch_started"))
VOTE = [Persist((Entry("vote", b"slot", b"vote"),)), Broadcast(Kind.VOTE, b"vote")]


@asynccontextmanager
async def stepping(flush_ms_max, *answers):
    """A driver whose replica has these answers to proposals; what it writes and sends, in order."""
    done, effects, answer = [], [], Mock(side_effect=answers)
    replica = Mock(wake_ms=lambda: 2**62)
    replica.take = lambda _event, _now_ms: effects.extend(answer()) or True
    replica.handle = lambda _tick, _now_ms: [effects.pop(0) for _ in list(effects)]
    journal = Mock(write=lambda *_: done.append("write"), begin_watch=lambda: done.append("watch"))
    network = Mock(broadcast=lambda *_: done.append("send"))
    driver = Driver(replica, journal, network, **CALLBACKS)
    with patch.object(module, "QUICK_FLUSH_MS_MAX", flush_ms_max):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(driver.run, [])
            await trio.testing.wait_all_tasks_blocked()
            for _ in answers:
                driver.offer(Received(Kind.PROPOSAL, b"", 1))
                driver.step()
            yield done
            nursery.cancel_scope.cancel()


async def test_with_a_quick_disk_a_vote_is_written_and_then_sent_at_once():
    async with stepping(inf, VOTE) as done:
        at_once = list(done)
    assert at_once == ["write", "send"]


async def test_a_message_from_which_nothing_follows_is_no_reason_for_a_step(nursery):
    replica = Mock(wake_ms=lambda: 2**62, take=Mock(return_value=False))
    driver = Driver(replica, None, Mock(), **CALLBACKS)
    nursery.start_soon(driver.run, [])
    await trio.testing.wait_all_tasks_blocked()
    driver.offer(Received(Kind.VOTE, b"", 1))
    driver.step()
    await trio.testing.wait_all_tasks_blocked()
    assert (replica.take.call_count, replica.handle.call_count) == (1, 0)


async def test_the_rest_of_a_long_burst_shares_one_write():
    async with stepping(inf, *[VOTE] * (module.STEPS_HERE_MAX + 20)) as done:
        await until(lambda: done.count("send") == module.STEPS_HERE_MAX + 20)
    assert done.count("write") == module.STEPS_HERE_MAX + 1


async def test_with_a_slow_disk_nothing_overtakes_the_write():
    async with stepping(-inf, VOTE, VOTE[1:]) as done:
        assert done == []
        await until(lambda: done == ["write", "send", "send"])


async def test_nothing_is_signed_after_a_fault_in_the_reading_task():
    with pytest.RaisesGroup(DoppelgangerSeen):
        async with stepping(inf, DoppelgangerSeen("it signed"), VOTE) as done:
            await until(lambda: "send" in done)
    assert done == ["watch"]


@pytest.mark.parametrize(("last_ms", "is_at_once"), [(20, True), (500, False)])
def test_a_quick_disk_gets_a_thread_only_after_a_stall(last_ms, is_at_once):
    driver = Driver(Mock(), Mock(), Mock(), **CALLBACKS)
    clock = Mock(perf_counter=Mock(side_effect=[0, 0.000_5, 0, last_ms / 1_000]))
    with patch.object(module, "time", clock):
        for _ in range(2):
            driver._write(Mock(), Mock())
    assert driver._writes_here is is_at_once
