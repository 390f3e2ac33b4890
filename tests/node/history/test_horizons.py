"""A node says what history it lacks, and exports find an archive or fail."""

from contextlib import asynccontextmanager

import httpx
import pytest
import trio

from outcry.client import HistoryIncomplete, RefusedByNode, Viewer
from outcry.client.transport import archives
from outcry.node.api.server import serve_api
from outcry.node.config import ApiSection
from outcry.node.directory import Directory
from outcry.node.risk.past import Reading
from outcry.node.tables import feature_tables
from outcry.storage import Index
from tests.node.api.api_world import LocalNode, Trader, World, buy, open_world, sell
from tests.waiting import WAIT_S

pytestmark = pytest.mark.long
ALICE = Trader(1).address
ACCOUNT = f"/v1/accounts/0x{ALICE.hex()}"


async def trade(world, count):
    """One trade in each block from height 4 on."""
    alice, bob = Trader(1), Trader(2)
    await world.fund(alice, bob)
    await world.do(alice, buy(100, 1_000))
    for _ in range(count):
        await world.do(bob, sell(100, 1))


def prune(world, *kinds, below=6):
    index = world.node.index
    for kind in kinds:
        list(index.prune_blocks(below) if kind == "blocks" else index.history.prune(kind, below))


@asynccontextmanager
async def pair(folder, trades=4):
    """Two served worlds of one network with the same trades; the first lists the second."""
    async with open_world(folder) as world:
        keys, genesis = [world.node.keys], world.node.genesis
        with Index.open(folder / "other.db", world.network, tables=feature_tables()) as index:
            archive = World(LocalNode(genesis, keys, index, ApiSection()), keys)
            async with trio.open_nursery() as nursery, httpx.AsyncClient(trust_env=False) as http:
                nursery.start_soon(archive.run)
                archive.url = await nursery.start(serve_api, archive.node, "127.0.0.1", 0)
                world.directory = listed = Directory(archives=[archive.url])
                world.url = await nursery.start(serve_api, world.node, "127.0.0.1", 0, listed)
                world.get = lambda path: http.get(world.url + path, timeout=WAIT_S)
                await trade(world, trades)
                await trade(archive, trades)
                yield world, archive
                nursery.cancel_scope.cancel()


async def fills(url, **options):
    async with Viewer.connect(url) as viewer, viewer.complete_history(**options) as source:
        return source.endpoints, len(await source.account_trades(ALICE, "BTC-USD"))


async def test_each_list_announces_the_horizon_of_its_own_kind(tmp_path):
    async with pair(tmp_path) as (world, archive):
        prune(world, "short")
        orders = await world.get(f"{ACCOUNT}/orders?status=all")
        assert (orders.status_code, orders.headers["x-history-from-height"]) == (200, "6")
        assert orders.headers["x-history-archives"] == archive.url
        for path in (f"{ACCOUNT}/orders", f"{ACCOUNT}/fills", "/v1/blocks"):
            assert "x-history-from-height" not in (await world.get(path)).headers


async def test_a_refusal_keeps_its_code_and_names_an_archive(tmp_path):
    async with pair(tmp_path) as (world, archive):
        prune(world, "short", "blocks")
        codes = {
            "blocks/2": "E404",
            "export?from=1&to=2": "E642",
            f"envelopes/0x{64 * '0'}": "E404",
        }
        for path, code in codes.items():
            error = (await world.get(f"/v1/{path}")).json()["error"]
            assert (error["code"], error["next"].split()[-1]) == (code, archive.url)


async def test_fills_are_read_at_the_node_until_it_prunes_them(tmp_path):
    async with pair(tmp_path) as (world, archive):
        prune(world, "short", "blocks")
        assert await fills(world.url) == ([world.url], 4)
        assert Reading(world.node.index, [], 10).since(0, lambda *_: []) == ([], 0)
        prune(world, "long")
        assert await fills(world.url) == ([archive.url], 4)
        since_ms = world.node.index.history.horizon("long").time_ms
        assert await fills(world.url, start_ms=since_ms) == ([world.url], 2)


async def test_pruned_blocks_are_exported_from_the_archive(tmp_path):
    async with pair(tmp_path) as (world, archive), Viewer.connect(world.url) as viewer:
        prune(world, "blocks")
        assert archive.node.index.block(2).block in await viewer.export(1, 2)
        prune(archive, "blocks")
        with pytest.raises(RefusedByNode, match="ask an archive"):
            await viewer.export(1, 2)


async def test_an_archive_that_has_pruned_is_not_used(tmp_path):
    async with pair(tmp_path) as (world, archive):
        prune(world, "long")
        prune(archive, "long", below=5)
        with pytest.raises(HistoryIncomplete, match="far enough"):
            await fills(world.url)
        assert await fills(world.url, partial=True) == ([world.url], 2)


async def test_an_archive_that_is_behind_is_not_used(tmp_path, monkeypatch):
    monkeypatch.setattr(archives, "CHECK_S_MAX", 1)
    async with pair(tmp_path) as (world, _):
        await world.block()
        prune(world, "long")
        with pytest.raises(HistoryIncomplete, match="is behind"):
            await fills(world.url)


async def test_an_archive_of_another_network_is_not_used(tmp_path):
    (tmp_path / "foreign").mkdir()
    async with pair(tmp_path) as (world, _), pair(tmp_path / "foreign") as (foreign, _):
        world.directory.archives[:] = [foreign.url]
        prune(world, "long")
        with pytest.raises(HistoryIncomplete, match="E444"):
            await fills(world.url)


async def test_pruning_during_an_export_fails_it(tmp_path):
    async with pair(tmp_path) as (world, _), Viewer.connect(world.url) as viewer:
        with pytest.raises(HistoryIncomplete, match="while it was read"):
            async with viewer.complete_history():
                prune(world, "long")
