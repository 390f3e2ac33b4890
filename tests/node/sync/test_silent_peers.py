"""A peer that does not answer costs a voter a moment, and not the deadline of its request."""

from types import SimpleNamespace

import pytest
import trio

from outcry.consensus import FetchChain, FetchEnvelopes
from outcry.consensus.certificate import QuorumCertificate
from outcry.exchange import envelope_id
from outcry.node.sync.requests import REQUEST_DEADLINE_MS, Sync
from outcry.node.sync.wire import PROTOCOL_CHAIN, ChainAnswer
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import cid_of
from tests.waiting import until

NETWORK, WIRE = bytes(32), b"an envelope"
BLOCKS = ChainAnswer([b"a block"], QuorumCertificate(1, 1, cid_of(b"a block"), []), False)
DEADLINE_S = REQUEST_DEADLINE_MS / 1_000
SILENT = 1_000


class Peers:
    """Validators that need so many seconds to answer, over one link that their answers share."""

    def __init__(self, *seconds):
        self.seconds, self.asked, self.sending, self.came = seconds, [], 0, []
        replica = SimpleNamespace(height=0, is_resting=True)
        members = SimpleNamespace(peer_id=str, is_member=True)
        self.sync = Sync(self, replica, members, None, NETWORK)
        self.sync.arrived = self.arrived

        def post(event):
            replica.height += 1
            self.came.append(event)

        self.sync.driver = SimpleNamespace(post=post, waits_for_execution=False)

    def peers(self):
        places = range(len(self.seconds))
        return [SimpleNamespace(peer_id=str(at), connected=True, validator=at) for at in places]

    async def request(self, peer, protocol, *_, **__):
        self.asked.append(int(peer))
        left_s = self.seconds[int(peer)]
        self.sending += 1
        try:
            with trio.move_on_after(DEADLINE_S):
                while left_s > 0:
                    await trio.sleep(0.01)
                    left_s -= 0.01 / self.sending
        finally:
            self.sending -= 1
        if left_s > 0:
            raise RemoteFault("no answer")
        return codec.encode(BLOCKS if protocol == PROTOCOL_CHAIN else [WIRE])

    async def arrived(self, wires):
        self.came += wires

    async def fetch_blocks(self):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.sync.run)
            self.sync.want_chain(FetchChain(0, 0))
            await until(lambda: self.came)
            nursery.cancel_scope.cancel()

    async def fetch_envelopes(self):
        reporters = tuple(range(len(self.seconds)))
        await self.sync.fetch_envelopes(FetchEnvelopes((envelope_id(WIRE, NETWORK),), reporters))


either = pytest.mark.parametrize("fetch", [Peers.fetch_blocks, Peers.fetch_envelopes])


@either
async def test_another_peer_is_asked_while_the_first_is_silent(fetch, autojump_clock):
    peers = Peers(SILENT, 0.02, 0.02)
    await fetch(peers)
    assert len(peers.came) == 1
    assert autojump_clock.current_time() < DEADLINE_S / 10


@either
async def test_a_prompt_peer_is_the_only_one_that_is_asked(fetch, autojump_clock):  # noqa: ARG001
    peers = Peers(0.02, 0.02, 0.02)
    await fetch(peers)
    assert (len(peers.came), peers.asked) == (1, [0])


@either
async def test_an_answer_that_needs_the_whole_link_still_comes(fetch, autojump_clock):  # noqa: ARG001
    peers = Peers(*[0.9 * DEADLINE_S] * 3)
    await fetch(peers)
    assert len(peers.came) == 1
