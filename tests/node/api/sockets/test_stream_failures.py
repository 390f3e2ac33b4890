"""Neither a failure of the history nor a bad frame harms more than it has to."""

import httpx
import msgspec
import pytest
import trio

from outcry.node.api.pipeline.batching import Batcher
from outcry.storage.faults import DiskFull
from outcry.storage.history.indexer import Indexer
from tests.node.api.api_client import WAIT_S, connected
from tests.node.api.api_world import MARKET, Trader, buy, sell
from tests.node.api.test_api_server import UPGRADE, dialled, frame, rest
from tests.node.api.test_api_stream import serving


@pytest.mark.long
async def test_a_subscriber_of_candles_and_its_node_outlast_a_failing_indexer(
    tmp_path, monkeypatch
):
    failures, alice, bob = [], Trader(1), Trader(2)

    def fail(_indexer):
        failures.append(DiskFull(tmp_path))
        raise failures[-1]

    async with serving(tmp_path) as world, connected(world) as client:
        await world.fund(alice)
        await world.fund(bob)
        await world.do(alice, buy(100, 1))
        await client.subscribe("candles", market=MARKET)
        with monkeypatch.context() as patch, trio.fail_after(WAIT_S):
            patch.setattr(Indexer, "index", fail)
            await world.do(bob, sell(100, 1))
            while len(failures) < 2:
                await trio.sleep(0.01)
        assert (await client.hear())["data"]["candles"]


async def test_envelopes_before_a_malformed_frame_are_taken(tmp_path, monkeypatch):
    taken = []
    monkeypatch.setattr(Batcher, "add", lambda _self, _stream, wires, _reply: taken.extend(wires))
    async with serving(tmp_path) as world:
        world.port, wire = httpx.URL(world.url).port, Trader(1).sign(world.network, buy(100, 1))
        message = frame(2, msgspec.msgpack.encode([1, [wire]]))
        async with dialled(world) as raw:
            await raw.send_all(UPGRADE + message + frame(1, b"\xff"))
            assert (1007).to_bytes(2) in await rest(raw)
    assert taken == [wire]
