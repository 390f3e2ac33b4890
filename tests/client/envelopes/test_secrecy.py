"""What a trader's program seals can be opened and read as actions, and stays sealed."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from types import SimpleNamespace
from typing import Any, cast

import pytest
from msgspec import structs

from outcry.client import RefusedByNode, Trader, Wallet
from outcry.client.envelopes.sealing import Seals
from outcry.client.transport.http import Nodes
from outcry.exchange.admission import admit
from outcry.exchange.envelope import Envelope, SealedEnvelope
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    CLIENT_ID_CHARS_MAX,
    Action,
    CancelAll,
    CancelClient,
)
from outcry.exchange.types.faults import MalformedEnvelope
from tests.client.envelopes.chain_of_sets import EPOCH_MS, NETWORK, ChainOfSets, Teller
from tests.client.nobody import NOBODY
from tests.client.single_node import VOID_BOND
from tests.exchange.world import buy

Serve = Callable[[], Awaitable[Any]]
Connect = Callable[..., AbstractAsyncContextManager[Trader]]


@pytest.fixture
def connect() -> Connect:
    """A maker of traders that seal what they send to these nodes."""

    @asynccontextmanager
    async def connected(*nodes: Any, chain: ChainOfSets | None = None) -> AsyncIterator[Trader]:
        chain = chain or ChainOfSets(4)
        async with Trader.connect([node.url for node in nodes], Wallet.create()) as trader:
            teller = cast(Nodes, Teller(chain))
            trader._submitter._seals = Seals(teller, chain.sets[0], NETWORK, EPOCH_MS)
            yield trader

    return connected


@pytest.mark.parametrize(
    ("actions", "cause"),
    [
        ([], f"1 to {ACTIONS_ITEMS_MAX} actions"),
        ([CancelAll(None)] * (ACTIONS_ITEMS_MAX + 1), f"1 to {ACTIONS_ITEMS_MAX} actions"),
        ([buy(1, 1, client_id="my order")], "`client_id` .* up to 36 characters"),
        (
            [buy(1, 1, client_id="x" * (CLIENT_ID_CHARS_MAX + 1))],
            "`client_id` .* up to 36 characters",
        ),
        ([buy(1, 1, client_id="\udcff")], "`client_id` .* up to 36 characters"),
        ([CancelClient(0, "my order")], "`client_id` .* up to 36 characters"),
        ([buy(-1, 1)], "`price` has to be"),
        ([buy(1, 2**70)], "`size` has to be"),
    ],
)
async def test_nothing_is_sealed_that_would_turn_out_void(
    serve_node: Serve, connect: Connect, actions: list[Action], cause: str
) -> None:
    node = await serve_node()
    async with connect(node) as trader:
        with pytest.raises(MalformedEnvelope, match=cause):
            await trader.batch(actions)
        with pytest.raises(MalformedEnvelope):
            await trader.sign(actions)
    assert node.posts == []


def sent(node: Any) -> list[type]:
    """The kinds of envelopes that a node was given to read, in order."""
    return [type(admit(wire, node.genesis.domain()).transaction) for wire in node.posts]


async def test_what_is_refused_for_its_seal_is_sealed_to_those_who_decide_now(
    serve_node: Serve, connect: Connect
) -> None:
    node, chain = await serve_node(), ChainOfSets(4)
    async with connect(node, chain=chain) as trader:
        await trader.cancel_all()
        chain.epoch([0])
        node.script = ["E020"]
        await trader.cancel_all()
    first, refused, last = [
        admit(wire, node.genesis.domain()).transaction.epoch for wire in node.posts
    ]
    assert first == refused < last == chain.newest.epoch


@pytest.mark.parametrize("bond_in", ["free", "equity"])
async def test_one_node_of_several_cannot_have_a_cancellation_sent_open(
    serve_node: Serve, connect: Connect, bond_in: str
) -> None:
    """It says that the account lacks the bond for a seal; the other one takes the seal."""
    liar, honest = await serve_node(), await serve_node()
    liar.script = ["E237"] * 10
    setattr(honest, bond_in, VOID_BOND)
    async with connect(liar, honest) as trader:
        for _ in range(3):
            await trader.cancel_all()
    assert {*sent(liar), *sent(honest)} == {SealedEnvelope}
    assert len(honest.taken) == 3


async def test_an_account_with_nothing_free_cancels_openly(
    serve_node: Serve, connect: Connect
) -> None:
    """One node more, which says that there is a bond, does not keep it from that."""
    first, second, liar = await serve_node(), await serve_node(), await serve_node()
    first.script, second.script = ["E237"], ["E237"]
    liar.free = VOID_BOND
    async with connect(first, second, liar) as trader:
        await trader.cancel_all()
    assert sent(first) + sent(second) == [SealedEnvelope, Envelope]


async def test_an_account_whose_bonds_are_all_under_way_cancels_openly(
    serve_node: Serve, connect: Connect
) -> None:
    """Its balances do not show that, but a second node refuses the seal, too."""
    first, second = await serve_node(), await serve_node()
    for node in (first, second):
        node.free, node.script = VOID_BOND, ["E237"]
    async with connect(first, second) as trader:
        await trader.cancel_all()
    assert sorted(map(len, (sent(first), sent(second)))) == [1, 2]
    assert [*sent(first), *sent(second)].count(Envelope) == 1


async def test_a_fence_holds_for_what_waits_for_the_word_of_a_second_node(
    serve_node: Serve, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = await serve_node(), await serve_node()
    first.script = ["E237"]
    async with connect(first, second) as trader:
        submitter = trader._submitter
        asked = submitter._is_bondless

        async def fence_meanwhile(refusing: str) -> bool:
            await submitter.nonces.fence()
            return await asked(refusing)

        monkeypatch.setattr(submitter, "_is_bondless", fence_meanwhile)
        with pytest.raises(RefusedByNode):
            await trader.cancel_all()
    assert (sent(first), sent(second)) == ([SealedEnvelope], [])


async def test_who_knows_one_node_only_can_cancel_with_nothing_free(
    serve_node: Serve, connect: Connect
) -> None:
    node, away = await serve_node(), SimpleNamespace(url=NOBODY)
    for nodes in ([node], [node, away], [away, node]):
        node.script = ["E237"]
        async with connect(*nodes) as trader:
            await trader.cancel_all()
    assert sent(node) == [SealedEnvelope, Envelope] * 3


async def test_nobody_lacks_a_bond_where_seals_need_none(
    serve_node: Serve, connect: Connect
) -> None:
    node = await serve_node()
    tokens = [structs.replace(item, void_bond_units=0) for item in node.genesis.exchange.tokens]
    exchange = structs.replace(node.genesis.exchange, tokens=tokens)
    node.genesis = node.shown = structs.replace(node.genesis, exchange=exchange)
    node.claimed = node.genesis.network_id()
    node.script = ["E237"] * 10
    async with connect(node) as trader:
        with pytest.raises(RefusedByNode):
            await trader.cancel_all()
    assert set(sent(node)) == {SealedEnvelope}


async def test_one_node_of_several_cannot_claim_an_overdraft_to_see_a_cancellation(
    serve_node: Serve, connect: Connect
) -> None:
    liar, honest = await serve_node(), await serve_node()
    liar.script = ["E117"] * 10
    async with connect(liar, honest) as trader:
        await trader.cancel_all()
    assert sent(liar) == sent(honest) == [SealedEnvelope]


async def test_an_order_is_never_sent_open_for_want_of_a_bond(
    serve_node: Serve, connect: Connect
) -> None:
    node = await serve_node()
    node.script = ["E237"]
    async with connect(node) as trader:
        with pytest.raises(RefusedByNode) as refused:
            await trader.buy("BTC-USD", "1", "1")
    assert (refused.value.code, sent(node)) == ("E237", [SealedEnvelope])
