"""A node tells the time in a rest, and passes on wishes for blocks."""

from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import BlocksWanted
from outcry.consensus.timing import REST_MS_MAX
from outcry.exchange.due import NEVER, NOW
from outcry.node.rest import LAG_MS, Waker, block_time_now


@pytest.mark.parametrize(
    ("due_ms", "now_ms", "expected"),
    [
        (NEVER, 9_000, 9_000 - LAG_MS),
        (NEVER, 0, 1_000),
        (NEVER, 99_000, 1_000 + REST_MS_MAX),
        (4_000, 9_000, 4_000),
        (NOW, 9_000, 1_000),
        (None, 9_000, 1_000),
    ],
)
def test_block_time_follows_the_clock_until_a_block_is_overdue(due_ms, now_ms, expected):
    assert block_time_now(1_000, due_ms, now_ms) == expected


class Peer:
    """A network whose requests all reach the handler of `other`."""

    def __init__(self, other=None):
        self.other = other

    def serve(self, _protocol, handler, **_limits):
        self.handler = handler

    async def request(self, peer, _protocol, payload, **_limits):
        return await self.other.handler(peer, payload)


@pytest.mark.usefixtures("autojump_clock")
async def test_the_wishes_of_a_gateway_reach_a_validator_once_a_second():
    members, far, posted = SimpleNamespace(place=None, peers=lambda: {"v0": 0}), Peer(), []
    gateway = Waker(Peer(far), members, lambda _: None)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(Waker(far, members, posted.append).run)
        nursery.start_soon(gateway.run)
        for _ in range(25):
            await trio.sleep(0.1)
            gateway.want_blocks()
        nursery.cancel_scope.cancel()
    assert posted == [BlocksWanted()] * 3
