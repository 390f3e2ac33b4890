"""The relay of requests and refusals: what it passes on, and whom a flood can block."""

from unittest.mock import AsyncMock

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.faults import RefusedByNode
from outcry.features.crosschain.service import mailbox
from outcry.features.crosschain.service.faults import (
    RelayedUnsigned,
    SwapNotQuoted,
    UnknownSwapRequest,
)
from outcry.features.crosschain.service.relay import SwapRelay
from outcry.node.faults import TooManyRequests
from outcry.p2p import GossipMessage
from outcry.primitives import codec, rates
from tests.features.crosschain.service.sides import UNITS, ManualSwap


@pytest.fixture
def relay(node, monkeypatch):
    """A second relay of the node that sends nothing, and whose rates never refill."""
    inner, take = node._validator.node, rates.RateTable.take
    monkeypatch.setattr(inner.p2p, "publish", AsyncMock())
    monkeypatch.setattr(rates.RateTable, "take", lambda table, key, _now_s: take(table, key, 0))
    return SwapRelay(inner, mailbox.SwapMailbox())


def gossip(message, peer="gateway", author="gateway"):
    return GossipMessage(peer, codec.encode(message), author)


def forged(swap):
    return replace(swap.request, request=replace(swap.request.request, consent=bytes(65)))


async def test_waiting_sides_get_the_request_its_refusal_and_still_its_lock(solver, swaps):
    swap = ManualSwap(solver)

    async def refuse():
        found, cursor = await swaps.requests(solver.address, after=2**60)
        assert found == [swap.request]
        assert await swaps.requests(solver.address, after=cursor, wait_ms=0) == ([], cursor)
        await swaps.relay(swap.refusal())

    async with trio.open_nursery() as nursery:
        nursery.start_soon(refuse)
        nursery.start_soon(swaps.relay, swap.request)
        assert await swaps.wait_for_answer(swap.request, timeout_s=30) == swap.refusal()
        nursery.start_soon(swap.open)
        assert (await swaps.wait_for_change(swap.id, None, timeout_s=30)).lock.terms == swap.terms
    await swaps.relay(swap.request)
    assert (await swaps.requests(solver.address, wait_ms=0))[0] == []


async def test_a_node_keeps_nothing_that_is_unsigned_or_cannot_open(node, solver, swaps):
    kept = ManualSwap(solver)
    await swaps.relay(kept.request)
    for code, message in [
        (RelayedUnsigned.code, forged(ManualSwap(solver))),
        (RelayedUnsigned.code, kept.refusal(Wallet.create().evm)),
        (UnknownSwapRequest.code, ManualSwap(solver).refusal()),
        (SwapNotQuoted.code, ManualSwap(solver, units=UNITS + 1).request),
        (SwapNotQuoted.code, ManualSwap(solver, token=99).request),
        (SwapNotQuoted.code, ManualSwap(solver, solver=bytes(20)).request),
        ("E032", ManualSwap(solver, expires_ms=node.time_ms).request),
        ("E032", ManualSwap(solver, expires_ms=2**62).request),
        ("E108", ManualSwap(solver, direction="withdrawal").request),
        ("E105", ManualSwap(solver, node.wallet(USD=1), direction="withdrawal").request),
    ]:
        with pytest.raises(RefusedByNode) as refused:
            await swaps.relay(message)
        assert refused.value.code == code
    assert (await swaps.requests(solver.address))[0] == [kept.request]


async def test_a_peer_is_blamed_only_for_what_every_node_refuses(solver, relay, monkeypatch):
    swap = ManualSwap(solver)
    assert await relay.hear(gossip(ManualSwap(solver, expires_ms=1).request)) == 0
    with pytest.raises(RelayedUnsigned):
        await relay.hear(gossip(forged(swap)))
    with pytest.raises(codec.Malformed):
        await relay.hear(gossip([1]))
    monkeypatch.setattr(mailbox, "KEPT_S", 0)
    assert await relay.hear(gossip(swap.request)) == 1
    assert await relay.hear(gossip(swap.refusal())) == 0  # the request is forgotten


async def test_a_flood_blocks_only_its_own_source(solver, relay):
    wallet = Wallet.create()
    swap = ManualSwap(solver, wallet)
    copies = [replace(swap.request, address_proof=bytes([number])) for number in range(250)]
    heard = [await relay.hear(gossip(one, author=one.address_proof.hex())) for one in copies]
    assert sum(heard) == 50
    for one in copies[50:60]:
        await relay.post(codec.encode(one), "flooder")
    with pytest.raises(TooManyRequests):
        await relay.post(codec.encode(copies[60]), "flooder")
    assert await relay.hear(gossip(swap.request)) == 1  # from the same gateway's own client
    await relay.post(codec.encode(ManualSwap(solver, wallet).request), "trader")
    own = [await relay.hear(gossip(ManualSwap(solver, wallet).request)) for _ in range(19)]
    assert own == [1] * 18 + [0]
