"""A tiny aged network on real processes, and the cache that it comes from."""

import shutil
from dataclasses import replace

import pytest
import trio

from benchmarks.aged.__main__ import NETWORK, compare
from benchmarks.aged.run import run
from outcry.devnet.aged import cache
from outcry.devnet.aged.cache import install_aged
from outcry.devnet.aged.size import AgedSize
from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import AgedNetworkFailed
from outcry.devnet.layout import Layout
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan
from outcry.node.genesis.document import load_genesis
from outcry.node.sync.snapshots.contents import load
from outcry.storage import SnapshotFolder
from tests.devnet.nodes import events, get
from tests.devnet.scenarios import quiet
from tests.devnet.test_settlement import come_and_go
from tests.waiting import recorded_block, wait_until

TINY = AgedSize(accounts=20, orders=45, holders=6, trades=5, idle_blocks=30)


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")


@pytest.mark.cluster
def test_a_day_old_copy_trades_restarts_pays_out_and_lets_a_node_join(tmp_path):
    plan = replace(NETWORK, validators=2, gateways=1, traders=1, rollup_interval_ms=1_000)
    with Cluster(tmp_path / "cluster") as cluster:
        install_aged(cluster.layout, plan, TINY, quiet)
        data = cluster.layout.node("g0") / "data"
        (snapshot,) = SnapshotFolder(data / "snapshots")
        held = load(snapshot, load_genesis(cluster.layout.genesis))[0].exchange.statistics()
        assert held.accounts > TINY.accounts
        assert held.open_orders == TINY.orders

        cluster.prepare(plan)
        result = run(cluster, LoadPlan(10, 2, TINY.accounts, sealed=True), quiet)
        figures = {row.name: row.ours for row in compare(result, "itself", result)}
        assert figures["sent but not executed"] == 0
        assert figures["replayed after a kill"] > figures["replayed after a stop"] == 0

        cluster.stop_node("g0")
        shutil.rmtree(data)
        cluster.start_node("g0")
        assert "joined" in [line["event"] for line in events(cluster, "g0")]
        trio.run(come_and_go, cluster, "v1")
        height = cluster.height("v0")
        assert len({recorded_block(one.api, height)["root"] for one in cluster.state.nodes}) == 1

        def are_markets_open():
            markets = trio.run(get, cluster, "g0", "/v1/perpetuals")["markets"]
            return all(one["open_interest"] and one["state"] == "good" for one in markets)

        wait_until(are_markets_open)


def statistics_of(layout):
    (snapshot,) = SnapshotFolder(layout.node("v0") / "data" / "snapshots")
    return load(snapshot, load_genesis(layout.genesis))[0].exchange.statistics()


@pytest.mark.long
def test_a_network_is_generated_again_only_if_it_is_damaged_unfinished_or_stale(
    tmp_path, monkeypatch
):
    def network_in(name, progress=print):
        layout = Layout(tmp_path / name)
        install_aged(layout, Plan(validators=1, traders=0), TINY, progress)
        return layout.load().network

    def interrupt(message):
        if message.startswith("creating the keys"):
            raise KeyboardInterrupt

    first = network_in("first")
    held = statistics_of(Layout(tmp_path / "first"))
    assert held.accounts > TINY.accounts
    assert held.open_orders == TINY.orders

    (tmp_path / "first" / "cluster.json").rename(tmp_path / "first" / cache.UNFINISHED_NAME)
    assert network_in("first") == network_in("second") == first

    (index,) = (tmp_path / "cache").rglob("index.db")
    index.write_bytes(index.read_bytes()[::-1])
    with pytest.raises(KeyboardInterrupt):
        network_in("third", interrupt)
    assert network_in("third") != first

    monkeypatch.setattr(cache, "SOURCES", cache.SOURCES[1:])
    with pytest.raises(KeyboardInterrupt):
        network_in("fourth", interrupt)


def test_a_directory_with_other_files_is_left_alone(tmp_path):
    (tmp_path / "nodes").mkdir()
    with pytest.raises(AgedNetworkFailed, match="is not empty"):
        install_aged(Layout(tmp_path), Plan(), TINY, print)


@pytest.mark.parametrize(
    "wrong", [{"accounts": 1}, {"orders": -1}, {"holders": 3}, {"holders": 22}]
)
def test_an_impossible_size_is_refused(wrong):
    with pytest.raises(AgedNetworkFailed):
        replace(TINY, **wrong)
