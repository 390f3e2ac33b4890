"""What tests ask the nodes of a real cluster."""

import json
from contextlib import suppress

import httpx
import trio

from tests.devnet.scenarios import POLL_S, WAIT_S
from tests.waiting import recorded_block


async def _request(cluster, name, path):
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        return await http.get(cluster.node(name).api + path)


async def get(cluster, name, path):
    return (await _request(cluster, name, path)).json()


async def status(cluster, name):
    return (await _request(cluster, name, "/v1/status")).raise_for_status().json()


async def metric(cluster, name, prefix):
    """The sum of the samples whose lines begin with the prefix."""
    lines = (await _request(cluster, name, "/metrics")).text.splitlines()
    return sum(float(line.rpartition(" ")[2]) for line in lines if line.startswith(prefix))


def events(cluster, name):
    """All that a node has logged."""
    lines = cluster.log(name).read_text().splitlines()
    return [json.loads(line) for line in lines if line.startswith("{")]


async def wait_for(cluster, name, condition):
    """The status of a node once it is as wanted."""
    with trio.fail_after(WAIT_S):
        while True:
            with suppress(httpx.HTTPError):  # the node is starting
                if condition(found := await status(cluster, name)):
                    return found
            await trio.sleep(POLL_S)


async def wait_height(cluster, name, height):
    with trio.fail_after(WAIT_S):
        while (await status(cluster, name))["height"] < height:
            await _request(cluster, name, f"/v1/blocks/{height}")  # this ends an idle node's rest
            await trio.sleep(POLL_S)


async def replace(cluster, name):
    """Stop a node, and start it by its present command line."""
    await trio.to_thread.run_sync(cluster.stop_node, name)
    await trio.to_thread.run_sync(cluster.start_node, name)
    await wait_for(cluster, name, lambda found: found["ready"])


async def assert_one_history(cluster):
    height = (await status(cluster, "v0"))["height"]
    seen = set()
    for node in cluster.state.nodes:
        await wait_for(cluster, node.name, lambda found: found["height"] >= height)
        block = recorded_block(node.api, height)
        seen.add((block["cid"], block["root"]))
    assert len(seen) == 1
