"""Pushed batches save requests, and are believed no more than fetched ones."""

from types import SimpleNamespace

import pytest
import trio

from outcry.exchange import envelope_id
from outcry.node.execution.batch import Batch
from outcry.node.sync.requests import Sync
from tests.node.test_sync import BLOCK, NETWORK, Peers, batch, envelope

WANTED = {envelope_id(envelope(1), NETWORK): envelope(1)}


def fed(peers):
    sync, blamed = Sync(peers, SimpleNamespace(height=1), None, None, NETWORK), []
    sync.pushed.set_fed(is_fed=True)
    sync.pushed.on_wrong = blamed.append
    return sync, blamed


@pytest.mark.parametrize(("late_s", "requests"), [(0.9, 0), (1.1, 1)])
async def test_a_parent_has_a_second_for_a_batch(late_s, requests, nursery, autojump_clock):  # noqa: ARG001
    sync, blamed = fed(peers := Peers([1]))

    async def push():
        await trio.sleep(late_s)
        sync.pushed.add("parent", 1, [batch(1)])

    nursery.start_soon(push)
    assert await sync.fetch_batch(1, set(WANTED)) == WANTED
    assert (len(peers.asked), blamed) == (requests, [])


@pytest.mark.parametrize("wrong", [b"", b"\xff", batch(1, b"other")], ids=len)
async def test_a_wrong_batch_costs_its_sender_and_is_fetched_elsewhere(wrong):
    sync, blamed = fed(Peers([1]))
    sync.pushed.add("parent", 1, [wrong, batch(2)])
    assert await sync.fetch_batch(1, set(WANTED)) == WANTED
    assert (blamed, sync.pushed.height) == (["parent"], 0)


async def test_proofs_that_open_nothing_cost_their_sender_and_are_fetched_elsewhere():
    def with_proof(proof):
        return Batch(1, BLOCK, None, bytes(32), (), (), ((b"seed", proof),)).encode(NETWORK)

    sync, blamed = fed(Peers([1], lambda _: with_proof(b"right")))
    sync.pushed.add("parent", 1, [with_proof(b"wrong")])
    assert (await sync.fetch_proofs(1), blamed) == ({b"seed": b"wrong"}, [])
    assert (await sync.fetch_proofs(1), blamed) == ({b"seed": b"right"}, ["parent"])
