"""A handler gets frames in the task step that reads them, and its answers leave in that step."""

import pytest
import trio
import trio.testing

from outcry.p2p import _links
from outcry.p2p.transport.streams import STREAM_WINDOW_BYTES
from tests.waiting import WAIT_S, until

FRAMES = 400


class Steps(trio.abc.Instrument):
    count = 0

    def before_task_step(self, _task):
        self.count += 1


async def test_a_frame_is_read_handled_and_answered_in_one_task_step(open_mesh):
    steps, done, seen = Steps(), trio.Event(), []

    async def answer(network):
        def handler(frame):
            seen.append(frame.messages)
            network.send(frame.validator, 1, b"vote")
            network.broadcast(2, b"report")
            if len(seen) == FRAMES:
                done.set()

        await network.handle_frames(handler)

    async with open_mesh(2) as (first, second), trio.open_nursery() as nursery:
        nursery.start_soon(answer, first)
        nursery.start_soon(answer, second)
        await trio.testing.wait_all_tasks_blocked()
        trio.lowlevel.add_instrument(steps)
        first.send(1, 1, b"proposal")
        with trio.fail_after(WAIT_S):
            await done.wait()
        assert steps.count < 1.5 * FRAMES  # periodic tasks take a few
        assert seen[-1] == [(1, b"vote"), (2, b"report")]
        nursery.cancel_scope.cancel()


async def test_a_handler_gets_what_waited_first_and_gives_credit(open_mesh, collect, monkeypatch):
    monkeypatch.setattr(_links, "FRAMES_QUEUE_MAX", 2)
    sent = [(number, bytes(STREAM_WINDOW_BYTES // 20)) for number in range(60)]
    seen = []
    async with open_mesh(2) as (first, second):
        for message in sent:
            first.send(1, *message)
            first.flush()
        await until(lambda: second.statistics().frames_waiting == 2)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(second.handle_frames, lambda frame: seen.extend(frame.messages))
            await until(lambda: seen == sent)
            with pytest.raises(trio.BusyResourceError):
                await second.handle_frames(seen.append)
            nursery.cancel_scope.cancel()
        first.send(1, 1, b"waits again")
        assert await collect(second, 1) == [(1, b"waits again")]


async def test_what_a_handler_raises_reaches_its_caller_and_costs_no_connection(open_mesh, collect):
    async with open_mesh(2) as (first, second):
        for payload in (b"first", b"second"):
            first.send(1, 1, payload)
            first.flush()
        assert first.statistics().messages_out == 2
        with trio.fail_after(WAIT_S), pytest.raises(ZeroDivisionError):
            await second.handle_frames(lambda _frame: 1 / 0)
        assert await collect(second, 1) == [(1, b"second")]
