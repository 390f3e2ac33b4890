"""Joined orders on a real node."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager
from dataclasses import replace

import pytest
import trio

from outcry import CancelAll, NotExecuted, OrderRejected, RefusedByNode, Replace, SelfTrade, Trader
from outcry.client import OutcomeUnknown, aio, synchronous
from outcry.client.transport import pipeline
from outcry.node.api import stream
from outcry.node.api.pipeline.submissions import Submissions
from outcry.node.faults import NotReady
from outcry.testing import local_node

MARKET = "XOM-USD"
WAIT_S = 60


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@asynccontextmanager
async def streaming(node):
    """A trader whose orders and outcomes need no request any more."""
    async with Trader.connect(node.url, node.wallet(USD=1_000), join=True) as trader:
        await trader.confirm(await trader.authorize())
        before = None
        with trio.fail_after(WAIT_S):
            while before != (before := trader.http_statistics().attempts):
                await trader.confirm(await trader.cancel_all())
        yield trader


async def at_once(trader, *actions):
    sent = {}

    async def send(action):
        sent[action] = await trader.batch([action])

    async with trio.open_nursery() as nursery:
        for action in actions:
            nursery.start_soon(send, action)
    assert len({one.id for one in sent.values()}) == 1
    return [sent[action] for action in actions]


async def test_each_joined_order_has_its_own_result(node):
    async with streaming(node) as trader:
        grid, sizes = trader.grid(MARKET), (1, 5_000, 2, 6_000, 3)
        await trader.confirm(await trader.buy(MARKET, 9, 1, client_id="old"))
        change = Replace(grid.market, "old", 7, grid.size(4), False, SelfTrade.CANCEL_RESTING)
        orders = [trader.order(MARKET, "buy", size, 1) for size in sizes]
        for size, sent in zip((*sizes, 4), await at_once(trader, *orders, change), strict=True):
            result = await trader.order_result(sent)
            if size < 1_000:
                assert not (await trader.confirm(sent)).message
                assert [one.order.size for one in result.placed] == [grid.size(size)]
                continue
            assert (result.placed, result.rejections) == ([], [(0, "E105")])
            with pytest.raises(OrderRejected, match=f"^refused .* needs {size} USD"):
                await trader.confirm(sent)
        assert [len(await trader.placed_by(given)) for given in (sent, sent.id)] == [1, 4]


async def test_orders_go_by_http_if_the_node_takes_no_binary_messages(node, monkeypatch):
    async with streaming(node) as trader:
        monkeypatch.setattr(stream, "BinarySubmit", bool)  # E401 without an id, as in release 0.2
        for sent in await at_once(trader, *(trader.order(MARKET, "buy", n, 1) for n in (1, 2))):
            await trader.confirm(sent)
        assert len(await trader.orders()) == 2


async def test_an_order_whose_receipt_is_lost_is_not_signed_again(node, monkeypatch):
    reply = Submissions._reply

    def end_stream(self, request, answers):
        self.say.__self__.end(NotReady("stopping"))
        reply(self, request, answers)

    async def echo(*_, **__):
        monkeypatch.undo()
        raise RefusedByNode("E104", "this nonce was used")

    async with streaming(node) as trader:
        order = await trader.sign([trader.order(MARKET, "buy", 1, 1)])
        monkeypatch.setattr(Submissions, "_reply", end_stream)
        monkeypatch.setattr(trader._nodes, "ask", echo)
        await trader.confirm(await trader._submitter.deliver(order, 0))
        assert len(await trader.orders()) == 1


async def test_joined_calls_whose_nonce_was_taken_each_learn_that_it_is_unknown(node, monkeypatch):
    async def same(*_):
        return 5_000

    async def confirm(part):
        with pytest.raises(OutcomeUnknown) as unknown:
            await trader.confirm(part)
        assert unknown.value.sent is part

    async with streaming(node) as trader:
        orders = tuple(trader.order(MARKET, "buy", size, 1) for size in (1, 2))
        monkeypatch.setattr(trader._submitter.nonces, "take", same)
        rival = await trader.sign([CancelAll(None)])
        _, sent = await trader.send_many([rival, await trader.sign(orders)])
        async with trio.open_nursery() as nursery:
            for first in (0, 1):
                nursery.start_soon(confirm, replace(sent, actions=1, first=first, joined=orders))
        assert (trader.statistics().signed_again, await trader.orders()) == (0, [])


def test_threads_and_asyncio_tasks_are_joined(node):
    wallet, sizes = node.wallet(USD=1_000), range(1, 13)

    async def gathered():
        async with aio.Trader.connect(node.url, wallet, join=True) as trader:
            return await asyncio.gather(*(trader.buy(MARKET, size, 1) for size in sizes))

    with synchronous.Trader.connect(node.url, wallet, join=True) as trader:
        trader.confirm(trader.authorize())
        with ThreadPoolExecutor(len(sizes)) as pool:
            sent = list(pool.map(lambda size: trader.buy(MARKET, size, 1), sizes))
        assert len({trader.confirm(one).id for one in sent}) < len(sizes)
    assert len({one.id for one in asyncio.run(gathered())}) < len(sizes)


@pytest.mark.long
async def test_a_call_that_goes_on_waiting_gets_no_rejection_of_another(node, monkeypatch):
    monkeypatch.setattr(pipeline, "OUTCOME_S_MAX", 0.3)
    async with streaming(node) as trader:
        monkeypatch.setattr(stream, "push_outcomes", lambda *_: None)
        sent, _ = await at_once(trader, *(trader.order(MARKET, "buy", n, 1) for n in (1, 5_000)))
        with pytest.raises(NotExecuted) as waiting:
            await trader.confirm(sent, deadline_s=0)
        with trio.fail_after(WAIT_S):
            await trader.confirm(waiting.value.sent)
