"""A new node joins a network of real processes from its peers, killed again and again meanwhile."""

import json
import shutil
import time

import httpx
import pytest
import trio

from outcry.devnet.load import LoadPlan, run_load
from outcry.node.genesis.document import load_genesis
from tests.waiting import recorded_block

pytestmark = pytest.mark.cluster

EPOCH_S = 10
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
@pytest.mark.full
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
        for seconds in KILLED_AFTER_S:
            cluster.start_node("g0", wait=False)
            time.sleep(seconds)
            cluster.kill("g0")
        cluster.start_node("g0")

    await trio.to_thread.run_sync(join)
    found = [event for event in events(cluster, "g0") if event["event"] == "joined"]
    assert found[-1]["height"] > 1
    with trio.fail_after(60):
        while (here := get(cluster, "g0", "status"))["height"] < get(cluster, "v0", "status")[
            "height"
        ] - 5:
            await trio.sleep(0.2)
    assert here["ready"]
    own, other = (recorded_block(cluster.node(name).api, here["height"]) for name in ("g0", "v1"))
    assert own["root"] == other["root"]
