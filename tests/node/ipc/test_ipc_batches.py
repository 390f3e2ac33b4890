"""Final blocks on their way from the agreement's process to the ledger."""

import socket
from contextlib import asynccontextmanager, closing
from dataclasses import replace

import pytest
import trio
import trio.testing
from nacl.bindings import crypto_scalarmult_base

from outcry.exchange import envelope_id, judge
from outcry.exchange.envelope import Scope, seal_envelope, sign_authorization, sign_envelope
from outcry.exchange.types.actions import CancelAll
from outcry.node.execution.ledger import UNRECORDED_BLOCKS_MAX
from outcry.node.ipc import batches
from outcry.node.ipc.batches import BatchSender, RemoteBatches, pack, unpack
from outcry.node.ipc.channel import Channel
from outcry.node.ipc.encoding import decode, encode
from outcry.node.orders.mempool.batches import ReadyBatch
from outcry.primitives.sealing import Group, Opening, allocate
from tests.node.test_ledger import OWNER, House


@pytest.fixture
def house(tmp_path):
    made = House(tmp_path / "index.db")
    with closing(made.index):
        yield made


def wires_of(house):
    """An authorization, an open envelope, a forged one, and one sealed to an unknown set."""
    key, domain = house.keys.signing(), house.genesis.domain()
    authorization = sign_authorization(OWNER, domain, key.public, Scope.TRADE, 10**9, 0)
    sender = key, house.network, OWNER.address
    group = Group(9, (crypto_scalarmult_base(house.keys.sealing),), allocate([1]))
    signed = sign_envelope(*sender, 0, 99, [CancelAll(None)])
    sealed = seal_envelope(*sender, 1, 99, [CancelAll(None)], group)
    wires = authorization, signed, signed[:-64] + bytes(64), sealed
    return {envelope_id(wire, house.network): wire for wire in wires}


@asynccontextmanager
async def remote(source, house):
    ours, theirs = socket.socketpair()
    with ours, theirs:
        near, far = Channel(ours), Channel(theirs)
        BatchSender(source, far)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(near.run)
            nursery.start_soon(far.run)
            yield RemoteBatches(near, house.genesis.domain()), nursery
            nursery.cancel_scope.cancel()


class EndlessSource:
    """A source that always has the same batch ready, at the next height."""

    def __init__(self, ready):
        self._ready = ready
        self.height = 0
        self.recorded = []
        self.openings = None

    async def follow(self, _seeds):
        await trio.sleep_forever()

    async def take(self):
        await trio.lowlevel.checkpoint()
        self.height += 1
        commit = self._ready.commit
        block = replace(commit.block, height=self.height)
        return [self._ready._replace(commit=replace(commit, block=block))]

    def executed(self, height, batch):
        self.recorded.append((height, batch))


@pytest.mark.parametrize(
    "openings", [None, {}, {b"a": Opening(b"plain", b"key"), b"b": Opening(None, b"shares")}]
)
def test_a_batch_arrives_as_it_was_sent(house, openings):
    wires, domain = wires_of(house), house.genesis.domain()
    [commit] = house.commits(1, list(wires))
    verdicts = tuple(judge(wire, domain) for wire in wires.values())
    sent = ReadyBatch(commit, tuple(wires.values()), verdicts, 2, openings)
    arrived = unpack(decode(encode(pack(sent))), domain)
    assert arrived[1:] == sent[1:]
    assert repr(arrived.commit) == repr(commit)  # circles are compared by identity


async def test_a_remote_ledger_executes_all_blocks_and_ends_with_them(house):
    house.refetched = wires_of(house)
    source, count = house.ledger._batches, UNRECORDED_BLOCKS_MAX + 2
    send, source.commits = trio.open_memory_channel(count)
    with send:
        for commit in house.commits(count, list(house.refetched)):
            send.send_nowait(commit)
    async with remote(source, house) as (house.ledger._batches, _):
        await house.ledger.run()
    assert house.index.transaction(list(house.refetched)[-1]).code == "E020"
    assert house.make_ledger().replay() == count


@pytest.mark.parametrize(
    ("names", "openings", "ahead"),
    [((), {}, UNRECORDED_BLOCKS_MAX), ((bytes(32),), {}, 3), ((), None, 1)],
    ids=["blocks", "envelopes", "unopened"],
)
async def test_the_sender_waits_for_a_ledger_that_records_nothing(
    house, monkeypatch, names, openings, ahead
):
    monkeypatch.setattr(batches, "UNRECORDED_ITEMS_MAX", 3)
    source = EndlessSource(ReadyBatch(house.commits(1, list(names))[0], (), (), 0, openings))
    async with remote(source, house) as (ledger_side, nursery):
        nursery.start_soon(ledger_side.follow, None)
        await trio.testing.wait_all_tasks_blocked()
        assert source.height == ahead
        ledger_side.executed(1, names)
        await trio.testing.wait_all_tasks_blocked()
        assert (source.height, source.recorded) == (ahead + 1, [(1, names)])
