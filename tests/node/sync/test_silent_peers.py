"""A silent peer costs a voter a moment, and a slow one is still heard if only it has the blocks."""

from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import FetchChain
from outcry.consensus.certificate import QuorumCertificate
from outcry.node.sync.requests import NAMED_PEER_MS_MAX, REQUEST_DEADLINE_MS, Sync
from outcry.node.sync.wire import ChainAnswer
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import cid_of

CERTIFICATE = QuorumCertificate(1, 1, cid_of(b"a block"), [])
DEADLINE_S, PATIENCE_S = REQUEST_DEADLINE_MS / 1_000, NAMED_PEER_MS_MAX / 1_000
PROMPT, SLOW, SILENT = 0.02, 0.9 * DEADLINE_S, 1_000


class Peers:
    """Validators that need so many seconds to answer. Those that are `behind` have no block."""

    def __init__(self, nursery, *seconds, behind=()):
        self.seconds, self.behind, self.asked = seconds, behind, []
        self.replica = SimpleNamespace(height=0, is_resting=True)
        members = SimpleNamespace(peer_id=str, is_member=True)
        self.sync = Sync(self, self.replica, members, None, bytes(32))
        self.sync.driver = SimpleNamespace(post=self.take, waits_for_execution=False)
        nursery.start_soon(self.sync.run)

    def peers(self):
        places = range(len(self.seconds))
        return [SimpleNamespace(peer_id=str(at), connected=True, validator=at) for at in places]

    async def request(self, peer, *_, **__):
        self.asked.append(place := int(peer))
        await trio.sleep(min(self.seconds[place], DEADLINE_S))
        if self.seconds[place] > DEADLINE_S:
            raise RemoteFault("no answer")
        blocks = [] if place in self.behind else [b"a block"]
        return codec.encode(ChainAnswer(blocks, CERTIFICATE, False))

    def take(self, arrived):
        self.replica.height += len(arrived.blocks)

    async def seconds_for_a_block(self):
        """Want a block of the first peer again and again, as a replica does, until it has come."""
        began_s, height = trio.current_time(), self.replica.height
        with trio.fail_after(60):
            while self.replica.height == height:
                self.sync.want_chain(FetchChain(0, height))
                await trio.sleep(0.06)
        return trio.current_time() - began_s


async def test_a_silent_peer_delays_one_request_by_a_moment(nursery, autojump_clock):  # noqa: ARG001
    peers = Peers(nursery, SILENT, PROMPT, PROMPT)
    assert await peers.seconds_for_a_block() < PATIENCE_S + 0.2
    for _ in range(5):
        assert await peers.seconds_for_a_block() < 0.2


async def test_a_prompt_peer_is_the_only_one_that_is_asked(nursery, autojump_clock):  # noqa: ARG001
    peers = Peers(nursery, PROMPT, PROMPT, PROMPT)
    await peers.seconds_for_a_block()
    assert peers.asked == [0]


@pytest.mark.parametrize("others", [0, 1, 2, 5])
async def test_quick_peers_without_blocks_do_not_hide_a_slow_one(others, nursery, autojump_clock):  # noqa: ARG001
    peers = Peers(nursery, SLOW, *[PROMPT] * others, behind=range(1, others + 1))
    assert await peers.seconds_for_a_block() < 4 * DEADLINE_S
