"""Nodes join a network of real processes from a snapshot: new ones, and after a long absence."""

import json
import shutil
import time

import httpx
import pytest
import trio

from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.membership import ask_release, wait_membership
from outcry.node.genesis.document import load_genesis
from outcry.node.tables import feature_tables
from outcry.storage import Index, SnapshotFolder
from tests.waiting import recorded_block, wait_until

pytestmark = pytest.mark.cluster

EPOCH_S = 10
PEERS, AWAY = ("v0", "v1", "v2"), ("v3", "g0")
KILLED_AFTER_S = (1.0, 2.0, 3.0)  # importing takes a second or two, the snapshot a moment


def quiet(_message):
    pass


def events(cluster, name):
    """The names of all that a node has logged."""
    for line in cluster.log(name).read_text().splitlines():
        if line.startswith("{"):
            yield json.loads(line)


def get(cluster, name, path):
    return httpx.get(f"{cluster.node(name).api}/v1/{path}", trust_env=False, timeout=20).json()


@pytest.mark.long
async def test_a_node_without_anything_joins_by_a_snapshot_however_often_it_is_killed(
    outcry_clusters,
):
    cluster = outcry_clusters(validators=4, gateways=1, traders=2, epoch_ms=EPOCH_S * 1_000)
    genesis = load_genesis(cluster.layout.genesis)
    plan = LoadPlan(rate=200, seconds=3 * EPOCH_S, accounts=4, spare="g0", batch=10, resting=True)
    await run_load(cluster.state, genesis, plan, quiet)

    def join():
        cluster.stop_node("g0")
        shutil.rmtree(cluster.layout.node("g0") / "data")
        cluster.log("g0").write_text("")
        for seconds in KILLED_AFTER_S:
            cluster.start_node("g0", wait=False)
            time.sleep(seconds)
            cluster.kill("g0")
        cluster.start_node("g0")

    await trio.to_thread.run_sync(join)
    # A kill can come between the installation of the snapshot and the line that reports it.
    first_start = next(event for event in events(cluster, "g0") if event["event"] == "replayed")
    assert first_start["height"] - first_start["blocks"] > 1
    with trio.fail_after(60):
        while (here := get(cluster, "g0", "status"))["height"] < get(cluster, "v0", "status")[
            "height"
        ] - 5:
            await trio.sleep(0.2)
    assert here["ready"]
    own, other = (recorded_block(cluster.node(name).api, here["height"]) for name in ("g0", "v1"))
    assert own["root"] == other["root"]


@pytest.mark.long
def test_a_validator_and_a_running_gateway_take_snapshots_if_peers_have_pruned(outcry_clusters):
    def oldest_snapshot(name):
        folder = SnapshotFolder(cluster.layout.node(name) / "data" / "snapshots")
        return min((item.manifest.height for item in folder), default=0)

    def all_have_logged(event):
        return all(event in [line["event"] for line in events(cluster, name)] for name in AWAY)

    cluster = outcry_clusters(validators=4, gateways=1, traders=0, epoch_ms=EPOCH_S * 1_000)
    network = load_genesis(cluster.layout.genesis).network_id()
    wait_until(lambda: all(cluster.height(name) for name in AWAY))
    cluster.kill("v3")
    cluster.pause("g0")
    left_at = cluster.height("v0")
    wait_until(lambda: min(map(oldest_snapshot, PEERS)) > left_at + 5)
    cluster.kill_at_once(PEERS)
    for name in PEERS:
        with Index.open(
            cluster.layout.node(name) / "data" / "index.db", network, tables=feature_tables()
        ) as index:
            list(index.prune(oldest_snapshot(name), restartable_at=oldest_snapshot(name)))
    for name in (*PEERS, "v3"):
        cluster.start_node(name, wait=name == "v3")
    cluster.resume("g0")

    wait_until(lambda: all_have_logged("blocks_removed"))
    wait_until(lambda: get(cluster, "v0", "validators/v3").get("status") == "jailed")
    wait_until(lambda: all_have_logged("resynced"))
    trio.run(ask_release, cluster, "v3")
    trio.run(lambda: wait_membership(cluster, "v3", member=True))
    wait_until(lambda: get(cluster, "v3", "status").get("signing"))
    height = cluster.height("v0") + 3
    roots = {recorded_block(cluster.node(name).api, height)["root"] for name in ("v0", *AWAY)}
    assert len(roots) == 1
    assert get(cluster, "v0", "evidence")["proofs"] == []
