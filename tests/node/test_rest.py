"""A node tells the time in a rest, and passes on wishes for blocks."""

from types import SimpleNamespace

import pytest
import trio

from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.consensus import BlocksWanted, Timing
from outcry.consensus.timing import REST_MS_MAX
from outcry.exchange.due import NEVER, NOW
from outcry.node.rest import LAG_MS, MISSING_MS, Waker, block_time_now, is_rest


@pytest.mark.parametrize(
    ("due_ms", "now_ms", "expected"),
    [
        (NEVER, 9_000, 9_000 - LAG_MS),
        (NEVER, 0, 1_000),
        (NEVER, 99_000, 1_000 + REST_MS_MAX),
        (4_000, 9_000, 4_000),
        (NOW, 9_000, 1_000),
    ],
)
def test_block_time_follows_the_clock_until_a_block_is_overdue(due_ms, now_ms, expected):
    assert block_time_now(1_000, due_ms, now_ms) == expected


@pytest.mark.parametrize(
    ("due_ms", "now_ms", "expected"),
    [
        (9_000, 5_000, True),
        (9_000, 1_000 + LAG_MS, False),  # blocks come
        (9_000, 9_001 + LAG_MS, False),  # one is overdue
        (99_000, 30_000, False),  # no rest lasts so long
    ],
)
def test_an_old_block_means_a_rest_only_while_no_other_is_due(due_ms, now_ms, expected):
    assert is_rest(1_000, due_ms, now_ms) is expected


VALIDATORS = {f"v{place}": place for place in range(9)}


class Peer:
    """A network whose requests all reach the handler of `other`."""

    def __init__(self, other=None):
        self.other = other

    def serve(self, _protocol, handler, **_limits):
        self.handler = handler

    def peers(self):
        return [SimpleNamespace(peer_id=name, connected=name == "v0") for name in VALIDATORS]

    async def request(self, peer, _protocol, payload, **_limits):
        assert peer == "v0", "the others have no open port"
        return await self.other.handler(peer, payload)


async def test_the_wishes_of_a_gateway_reach_a_validator_once_a_second(autojump_clock):  # noqa: ARG001
    members, far, posted = SimpleNamespace(place=None, peers=lambda: VALIDATORS), Peer(), []
    gateway = Waker(Peer(far), members, lambda _: None)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(Waker(far, members, posted.append).run)
        nursery.start_soon(gateway.run)
        for _ in range(25):
            await trio.sleep(0.1)
            gateway.want_blocks()
        nursery.cancel_scope.cancel()
    assert posted == [BlocksWanted()] * 3


@pytest.mark.parametrize(("found", "seconds"), [(b"another", MISSING_MS // 1_000), (b"lost", 3)])
async def test_blocks_are_wanted_until_a_missing_envelope_has_expired_or_is_found(
    autojump_clock,  # noqa: ARG001
    found,
    seconds,
):
    assert LIFETIME_BLOCKS * Timing().idle_interval_ms < MISSING_MS
    posted = []
    waker = Waker(Peer(), SimpleNamespace(place=0, peers=dict), posted.append)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(waker.run)
        waker.envelope_missing(b"lost")
        await trio.sleep(2.5)
        waker.envelope_found(found)
        await trio.sleep(2 * MISSING_MS / 1_000)
        nursery.cancel_scope.cancel()
    assert len(posted) == seconds
