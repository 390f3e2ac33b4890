"""The routes about solvers and locks, as the SDK reads them."""

import httpx
import pytest
import trio
from msgspec.structs import replace

from outcry.client import Viewer
from outcry.client.faults import NodeMisbehaved, RefusedByNode
from outcry.client.transport.http import Nodes
from outcry.features.crosschain.rules.locks import CLOSED_KEPT_MS
from outcry.features.crosschain.service.routes import ROUTES
from outcry.features.crosschain.types import queries
from outcry.node.node import Node
from outcry.primitives import codec
from tests.features.crosschain.service.sides import ManualSwap
from tests.node.api.api_promise import breaches
from tests.sizes import sized


@pytest.mark.long
async def test_a_proof_is_served_if_its_signatures_come_after_other_changes(
    node, solver, swaps, monkeypatch
):
    swap, asked, signed, checkpoint = await ManualSwap(solver).open(), [], [], Node.checkpoint

    def late(self, height):
        asked.append(height)
        return checkpoint(self, height) if height in signed else None

    async def change_another():
        while not asked:
            await trio.sleep(0.01)
        await ManualSwap(solver).open()
        signed.append(asked[0])

    monkeypatch.setattr(Node, "checkpoint", late)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(change_another)
        assert (await swaps.proven_lock(swap.id)).height == signed[0] < node.height


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "fault", sized(["forged", "hidden"], ["forged", "unsigned", "other", "old", "hidden"])
)
async def test_the_next_node_is_asked_if_one_lies_or_hides(node, solver, swaps, monkeypatch, fault):
    swap, other = await ManualSwap(solver).open(), await ManualSwap(solver).open()
    old, others = [
        await solver.client.query(queries.LOCK_PROOF, lock="0x" + one.id.hex())
        for one in (swap, other)
    ]
    await swap.step("cancel")
    true = (await swaps.lock(swap.id)).lock
    lies = {
        "forged": replace(old, record="0x" + codec.encode(replace(true, status="taken")).hex()),
        "unsigned": replace(old, state=replace(old.state, signatures=[])),
        "other": others,
        "old": old,
    }
    get_from = Nodes.get_from

    async def lie(self, endpoint, path, shape, **given):
        if endpoint != node.url:
            return await get_from(self, endpoint, path, shape, **given)
        if fault == "hidden" or not path.endswith("proof"):
            raise RefusedByNode("E404", "no such route", "", 404)
        return lies[fault]

    monkeypatch.setattr(Nodes, "get_from", lie)
    async with Viewer.connect([node.url, node.url.replace("http://", "http://b@")]) as viewer:
        both = viewer.crosschain
        assert [one.lock for one in await both.pending_locks(true.terms.trader)] == [true]
        assert (await both.proven_lock(swap.id, revision=true.revision)).lock == true
    if fault not in ("old", "hidden"):
        with pytest.raises(NodeMisbehaved, match="false proof"):
            await swaps.proven_lock(swap.id)


async def test_the_index_keeps_the_share_of_a_lock_that_the_state_forgot(node, solver, swaps):
    swap = await ManualSwap(solver).open()
    await swap.step("confirm")
    await solver.do(swap.traders.take())
    assert await swaps.pending_locks(swap.terms.trader) == []
    assert len(await swaps.pending_locks(solver.address)) == 1
    await swap.step("close")
    node.advance(CLOSED_KEPT_MS / 1_000 + 1, step=CLOSED_KEPT_MS)
    assert await swaps.proven_lock(swap.id) is None
    kept = (await swaps.lock(swap.id)).lock
    assert (kept.share, kept.is_closed) == (swap.traders.take().share, True)
    assert [one.lock for one in await swaps.lock_history(swap.terms.trader)] == [kept]


async def test_answers_have_the_declared_shapes(node, solver, swaps):
    swap = await ManualSwap(solver).open()
    await swaps.relay(ManualSwap(solver).request)
    names = {"address": "0x" + solver.address.hex(), "lock": "0x" + swap.id.hex()}
    async with httpx.AsyncClient(base_url=node.url, trust_env=False) as client:
        document = (await client.get("/v1/openapi.json")).json()
        for path in [route.path for route in ROUTES if route.method == "GET"]:
            answer = (await client.get(path.format(**names))).json()
            [declared] = document["paths"][path]["get"]["responses"]["200"]["content"].values()
            assert [] not in answer.values()
            assert not [*breaches(declared["schema"], answer, document["components"]["schemas"])]
        assert "outcry_crosschain_relayed_total 1.0" in (await client.get("/metrics")).text
