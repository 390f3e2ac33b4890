"""A validator's directory is copied while it runs, and put back later: it signs nothing twice."""

import random
import shutil
from contextlib import suppress

import httpx
import pytest
import trio

from outcry.devnet.load import LoadPlan
from outcry.node.genesis.document import load_genesis
from tests.devnet.nodes import metric, status
from tests.devnet.scenarios import start_load, until
from tests.sizes import sized

pytestmark = [pytest.mark.cluster, pytest.mark.long]
TRIES, LACKING_MIN = sized((1, 1), (10, 6))
TRIES_MAX = sized(6, TRIES)  # a copy lacks nothing if the epoch ends before its restart
EPOCH_MS = 10_000
BYSTANDER = "v0"


async def test_backups_restored_at_random_moments_contradict_nothing(outcry_clusters):
    cluster = await trio.to_thread.run_sync(
        lambda: outcry_clusters(validators=4, epoch_ms=EPOCH_MS, traders=0)
    )
    chance = random.Random(19)
    genesis = load_genesis(cluster.layout.genesis)
    for number in range(TRIES_MAX):
        name = f"v{1 + number % 3}"
        async with trio.open_nursery() as nursery:
            plan = LoadPlan(rate=10, seconds=6, accounts=2, spare=name)
            await nursery.start(start_load, cluster, genesis, plan, [])
            await trio.sleep(chance.uniform(1, 3))
            await trio.to_thread.run_sync(copy, cluster, name)
            await trio.sleep(chance.choice([0, 0.05, 0.3, 2]))
            if number % 5 == 2:  # as it comes: the copy may be whole, and the epoch may end
                await trio.to_thread.run_sync(put_back, cluster, name)
            else:
                await put_back_outdated(cluster, name)
        await until(lambda name=name: is_signing(cluster, name))
        for node in cluster.state.nodes:
            assert await metric(cluster, node.name, "outcry_consensus_evidence") == 0, number
        lacked = sum(times_lacking(cluster, node.name) for node in cluster.state.nodes)
        if number + 1 >= TRIES and lacked >= LACKING_MIN:
            break
    assert lacked >= LACKING_MIN, "the copies were not older than what was signed"


def copy(cluster, name):
    """Copy a node's directory as people do, while it runs."""

    def copy_file(source, target):
        with suppress(FileNotFoundError):  # the node has renamed or deleted it meanwhile
            shutil.copy2(source, target)

    folder = cluster.layout.node(name)
    shutil.copytree(folder / "data", folder / "copied", copy_function=copy_file)


def put_back(cluster, name):
    """Kill a node, and start its copy."""
    data = cluster.layout.node(name) / "data"
    cluster.kill(name)
    shutil.rmtree(data)
    data.with_name("copied").rename(data)
    cluster.start_node(name, wait=False)


async def put_back_outdated(cluster, name):
    """Put the copy back once it lacks votes, and have it start within their epoch.

    Only signatures of the present epoch count, and a start can take longer than an epoch. While a
    second validator is paused there is no quorum, so the epoch cannot end.
    """
    for _ in range(2):  # the first vote has gone out when the second is signed
        await wait_for_a_vote(cluster, name)
    before = times_lacking(cluster, name)

    async def has_asked():
        return times_lacking(cluster, name) > before or await is_signing(cluster, name)

    cluster.pause(BYSTANDER)
    try:
        await trio.to_thread.run_sync(put_back, cluster, name)
        await until(has_asked)
    finally:
        cluster.resume(BYSTANDER)


async def wait_for_a_vote(cluster, name):
    def votes():
        return metric(cluster, name, "outcry_consensus_votes")

    before = await votes()
    await until(votes, lambda now: now > before)


async def is_signing(cluster, name):
    with suppress(httpx.HTTPError):  # it is starting
        return (await status(cluster, name)).get("signing", False)
    return False


def times_lacking(cluster, name):
    """How often a node has found its journal older than what it had signed."""
    return cluster.log(name).read_text().count("journal_lacks_signatures")
