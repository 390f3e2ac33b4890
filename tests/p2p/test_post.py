"""Messages that may wait leave with those that may not."""

import pytest
import trio
import trio.lowlevel
import trio.testing

from outcry.p2p import MessageKind

VOTE, CHECKPOINT, PATIENT = 1, 2, 3
KINDS = {
    VOTE: MessageKind("vote"),
    CHECKPOINT: MessageKind("checkpoint", wait_ms=30),
    PATIENT: MessageKind("patient", wait_ms=3_600_000),
}


async def next_frame(network):
    with trio.fail_after(60):
        return (await network.frames.receive()).messages


async def test_a_message_that_may_wait_leaves_with_the_next_that_may_not(open_mesh):
    async with open_mesh(3, kinds=KINDS) as (first, second, third):
        first.broadcast(PATIENT, b"first")
        await trio.testing.wait_all_tasks_blocked()
        assert second.statistics().messages_in == 0
        assert first.send(1, VOTE, b"second")
        assert await next_frame(second) == [(PATIENT, b"first"), (VOTE, b"second")]
        assert third.statistics().messages_in == 0, "nothing urgent was for this one"


async def test_a_message_that_waits_alone_leaves_when_its_time_is_over(open_mesh):
    async with open_mesh(2, kinds=KINDS) as (first, second):
        first.broadcast(PATIENT, b"first")
        first.broadcast(CHECKPOINT, b"second")
        assert await next_frame(second) == [(PATIENT, b"first"), (CHECKPOINT, b"second")]


async def test_what_was_sent_is_counted_by_the_name_of_its_kind(open_mesh):
    async with open_mesh(3, kinds=KINDS) as (first, _, _):
        first.broadcast(VOTE, b"12345")
        first.send(1, CHECKPOINT, b"123")
        first.send(1, 99, b"1")
        found = first.statistics()
        assert found.sent == {"vote": 2, "checkpoint": 1, "99": 1}
        assert found.sent_bytes == {"vote": 10, "checkpoint": 3, "99": 1}


@pytest.mark.parametrize("size", [1_000, 40_000, 400_000])
async def test_messages_of_all_sizes_arrive_in_their_order(open_mesh, collect, size):
    """Small frames are sent in one turn, others take the way through libp2p."""
    async with open_mesh(2) as (first, second):
        sent = [(1, bytes([number]) * (size if number % 3 else 10)) for number in range(60)]
        for kind, payload in sent:
            assert first.send(1, kind, payload)
            await trio.lowlevel.checkpoint()
        assert await collect(second, len(sent)) == sent
