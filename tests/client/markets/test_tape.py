"""Whoever follows the tape misses no trade, however long the connection was away."""

from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.client import NodeUnreachable, StreamBroken, TradeView, Viewer
from outcry.client.queries.tape import READS_MAX, whole_tape
from outcry.client.stream import Update
from outcry.node.api.channels.trades import SNAPSHOT_TRADES
from outcry.node.api.server import serve_api
from tests.node.api.api_world import MARKET, Trader, World, buy, open_world, sell

DEADLINE_S = 60
TRADES_PER_BLOCK = 60


class Exchange:
    """A node's world whose API comes and goes at one address."""

    def __init__(self, world: World, nursery: trio.Nursery) -> None:
        self._world = world
        self._nursery = nursery
        self._bob = Trader(2)
        self._scope = trio.CancelScope()
        self._closed = trio.Event()
        self.url = "http://127.0.0.1:0"

    async def prepare(self) -> None:
        alice = Trader(1)
        await self._world.fund(alice, self._bob)
        await self._world.do(alice, sell(100, 10_000))

    async def open(self) -> None:
        self._scope, self._closed = trio.CancelScope(), trio.Event()
        self.url = await self._nursery.start(self._serve)

    async def close(self) -> None:
        self._scope.cancel()
        await self._closed.wait()

    async def _serve(self, task_status: Any) -> None:
        port = int(self.url.rpartition(":")[2])
        with self._scope:
            await serve_api(self._world.node, "127.0.0.1", port, task_status=task_status)
        self._closed.set()

    async def trade(self, blocks: int = 1) -> None:
        for _ in range(blocks):
            await self._world.do(self._bob, *(buy(100, 1) for _ in range(TRADES_PER_BLOCK)))


@pytest.fixture
async def exchange(tmp_path: Path) -> AsyncIterator[Exchange]:
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        made = Exchange(world, nursery)
        await made.prepare()
        await made.open()
        yield made
        nursery.cancel_scope.cancel()


async def take(trades: AsyncIterator[TradeView], count: int) -> list[int]:
    with trio.fail_after(DEADLINE_S):
        return [(await anext(trades)).number for _ in range(count)]


async def test_trades_made_while_a_client_was_away_are_not_missed(
    exchange: Exchange, monkeypatch: pytest.MonkeyPatch
) -> None:
    """They are more than a snapshot shows, and more than one answer of the history holds."""
    monkeypatch.setattr("outcry.client.queries.tape.PAGE_TRADES_MAX", 50)
    assert 4 * TRADES_PER_BLOCK > SNAPSHOT_TRADES + 50
    await exchange.trade()
    async with Viewer.connect(exchange.url) as viewer, viewer.tape(MARKET, after=0) as trades:
        seen = await take(trades, TRADES_PER_BLOCK)
        await exchange.close()
        await exchange.trade(blocks=4)
        await exchange.open()
        seen += await take(trades, 4 * TRADES_PER_BLOCK)
        await exchange.trade()
        seen += await take(trades, TRADES_PER_BLOCK)
    assert seen == list(range(1, 6 * TRADES_PER_BLOCK + 1))


async def test_the_tape_begins_now_unless_told(exchange: Exchange) -> None:
    await exchange.trade()
    seen: list[int] = []

    async def follow(trades: AsyncIterator[TradeView]) -> None:
        seen.extend(await take(trades, 5))

    async with (
        Viewer.connect(exchange.url) as viewer,
        viewer.tape(MARKET.lower()) as trades,
        trio.open_nursery() as nursery,
    ):
        nursery.start_soon(follow, trades)
        while not seen:
            await exchange.trade()
    assert seen[0] > TRADES_PER_BLOCK
    assert seen == list(range(seen[0], seen[0] + 5))


def told(*numbers: int) -> Update:
    trades = [
        {"number": n, "time_ms": 0, "height": 0, "price": 1, "size": 1, "side": "buy"}
        | {"maker_order": 1, "taker_order": 2}
        for n in numbers
    ]
    return Update("trades", False, 0, 0, {"trades": trades})


async def follow(updates: list[Update], read: Any, after: int | None) -> list[int]:
    async def stream() -> AsyncIterator[Update]:
        for update in updates:
            yield update

    return [trade.number async for trade in whole_tape(stream(), read, after)]


async def nothing(_first: int, _count: int) -> list[TradeView]:
    return []


async def test_what_a_node_tells_again_is_not_repeated() -> None:
    """As when the next one is behind the last."""
    updates = [told(3, 2, 1), told(4), told(3, 2), told(4, 5)]
    assert await follow(updates, nothing, 0) == [1, 2, 3, 4, 5]
    assert await follow(updates, nothing, None) == [4, 5]


async def test_a_node_that_is_behind_is_asked_again(autojump_clock):  # noqa: ARG001
    answers = [[], [1], [3], [2, 3]]

    async def read(first: int, count: int) -> list[TradeView]:
        assert (first, count) == (2, 2)
        return [TradeView(n, 0, 0, 1, 1, "buy", 1, 2) for n in answers.pop(0)]

    assert await follow([told(4)], read, 1) == [2, 3, 4]


async def test_the_tape_waits_for_a_node_that_leaves_during_a_gap(autojump_clock):  # noqa: ARG001
    async def read(first: int, _count: int) -> list[TradeView]:
        if trio.current_time() < 3_600:
            raise NodeUnreachable("http://node", "nobody answers")
        return [TradeView(first, 0, 0, 1, 1, "buy", 1, 2)]

    assert await follow([told(3)], read, 1) == [2, 3]


async def test_a_gap_that_no_node_can_fill_ends_the_tape(autojump_clock):  # noqa: ARG001
    asked = []

    async def read(first: int, _count: int) -> list[TradeView]:
        asked.append(first)
        return []

    with pytest.raises(StreamBroken, match="no node has trade 2"):
        await follow([told(1), told(3)], read, 0)
    assert asked == [2] * READS_MAX
