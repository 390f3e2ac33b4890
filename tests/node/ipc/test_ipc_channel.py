"""Calls and notices over a socket pair."""

import socket
from types import SimpleNamespace

import pytest
import trio
import trio.testing

from outcry.node.exits import Exit, exit_of, faults_in
from outcry.node.faults import NetworkBusy, ProcessStuck, VersionUnknown
from outcry.node.ipc import channel as module
from outcry.node.ipc.channel import UNSENT_BYTES_MAX, Channel, droppable, unhurried
from tests.waiting import until


class Target:
    def __init__(self):
        self.heard = []
        self.error = None

    def note(self, item):
        self.heard.append(item)

    @droppable
    def hint(self, item):
        self.heard.append(item)

    @unhurried
    def mention(self, item):
        self.heard.append(item)

    async def tell(self):
        if self.error is not None:
            raise self.error
        return self.heard

    async def hang(self):
        self.heard.append("began")
        try:
            await trio.sleep_forever()
        finally:
            self.heard.append("ended")


@pytest.fixture
def ends():
    one, other = socket.socketpair()
    with one, other:
        near, far, target = Channel(one), Channel(other), Target()
        far.serve(Target)(target)
        yield SimpleNamespace(
            near=near, far=far, target=target, proxy=near.proxy(Target), end=other
        )


@pytest.fixture
async def running(ends, nursery):
    nursery.start_soon(ends.near.run)
    nursery.start_soon(ends.far.run)
    return ends


async def test_notices_of_any_size_come_in_order_before_a_later_call(running):
    items = [1, bytes(1 << 20), "last"]
    for item in items:
        running.proxy.note(item)
    assert await running.proxy.tell() == items


async def test_an_unhurried_notice_waits_for_the_next_message_and_keeps_its_place(running):
    await trio.testing.wait_all_tasks_blocked()
    running.proxy.mention("first")
    await trio.testing.wait_all_tasks_blocked()
    assert running.target.heard == []
    running.proxy.note("second")
    assert await running.proxy.tell() == ["first", "second"]


async def test_a_fault_keeps_its_class_and_fields(running):
    fault = running.target.error = NetworkBusy(1_200, 2)
    with pytest.raises(NetworkBusy) as raised:
        await running.proxy.tell()
    assert (raised.value.told(), vars(raised.value)) == (fault.told(), vars(fault))


async def test_a_defect_beside_a_fault_hides_neither_its_exit_code_nor_itself(running):
    running.target.error = ExceptionGroup("", [VersionUnknown(9, 4, 6), KeyError("gone")])
    with pytest.raises(ExceptionGroup) as raised:
        await running.proxy.tell()
    fault, defect = faults_in(raised.value)
    assert exit_of([fault]) is Exit.OUTDATED
    assert "KeyError: 'gone'" in str(defect)


async def test_a_call_is_cancelled_with_its_caller(running):
    async with trio.open_nursery() as calls:
        calls.start_soon(running.proxy.hang)
        await until(lambda: running.target.heard)
        calls.cancel_scope.cancel()
    await until(lambda: running.target.heard == ["began", "ended"])


async def test_finishing_waits_until_the_other_end_has_cleaned_up(ends, nursery):
    async def serve():
        await ends.far.run()
        ends.end.close()

    nursery.start_soon(serve)
    async with trio.open_nursery() as near:
        near.start_soon(ends.near.run)
        nursery.start_soon(ends.proxy.hang)
        await until(lambda: ends.target.heard)
        near.cancel_scope.cancel()
    await ends.near.finish()
    assert ends.target.heard == ["began", "ended"]


async def test_little_waits_for_a_process_that_does_not_read(ends, nursery, monkeypatch):
    monkeypatch.setattr(module, "OVERDUE_NOTICES_MAX", 1)
    nursery.start_soon(ends.near.run)
    ends.proxy.hint(bytes(2 * UNSENT_BYTES_MAX))
    nursery.start_soon(ends.proxy.hang)
    await trio.testing.wait_all_tasks_blocked()
    ends.proxy.hint("dropped")
    ends.proxy.note("kept")
    with pytest.raises(ProcessStuck):
        ends.proxy.note("one too many")
    nursery.start_soon(ends.far.run)
    await until(lambda: ends.target.heard[1:] == ["kept", "began"])
