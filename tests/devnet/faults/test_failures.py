"""Validators die, garbage comes in: nothing stops, nothing is lost, nothing is signed twice."""

import socket

import httpx
import pytest
import trio

from outcry.client import Trader
from tests.devnet.nodes import assert_one_history, get, metric, status, wait_height
from tests.devnet.scenarios import funded, until

pytestmark = pytest.mark.cluster

MARKET = "XOM-USD"


async def test_garbage_on_the_peer_port_stops_no_node(outcry_cluster):
    before = await status(outcry_cluster, "v1")
    port = int(outcry_cluster.node("v1").p2p.split("/")[4])
    for payload in (b"\x00" * 70_000, b"GET / HTTP/1.1\r\n\r\n", b"\xff" * 1_000, b""):
        with socket.create_connection(("127.0.0.1", port), timeout=5) as raw:
            try:
                raw.sendall(payload)
            except OSError:
                continue  # it hung up on us, as it may
    await wait_height(outcry_cluster, "v1", before["height"] + 2)
    assert (await status(outcry_cluster, "v1"))["pid"] == before["pid"]


async def test_garbage_on_the_api_stops_no_node(outcry_cluster):
    api = outcry_cluster.node("v1").api
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        for method, path, body in (
            ("POST", "/v1/envelopes", b"\xff\xfe"),
            ("POST", "/v1/envelopes", b"[" * 100_000),
            ("POST", "/v1/orders", b'{"envelope": 5}'),
            ("POST", "/v1/chat", b'{"messages": ["0x00", 5]}'),
            ("GET", "/v1/markets/NONE/book", b""),
            ("GET", f"/v1/markets/{MARKET}/book?depth=-1", b""),
            ("GET", "/v1/accounts/0x12", b""),
            ("GET", "/v1/blocks/99999999999999999999", b""),
            ("DELETE", "/v1/status", b""),
            ("GET", "/v1/../../etc/passwd", b""),
        ):
            answer = await http.request(method, api + path, content=body)
            assert 400 <= answer.status_code < 500, (method, path, answer.status_code)
            assert answer.json()["error"]["code"].startswith("E")
        assert (await http.get(f"{api}/v1/health")).status_code == 200


async def talks(cluster):
    """The different histories that the nodes have of the market's room."""
    found = [await get(cluster, node.name, f"/v1/chat/{MARKET}") for node in cluster.state.nodes]
    return {tuple(message["cid"] for message in one["messages"]) for one in found}


async def votes_in_a_new_block(cluster, name):
    await wait_height(cluster, name, (await status(cluster, name))["height"] + 1)
    return await metric(cluster, name, "outcry_consensus_votes")


async def test_a_validator_killed_right_after_its_receipts_keeps_them_and_catches_up(
    outcry_cluster,
):
    cluster = outcry_cluster
    async with funded(cluster, 0, "v0") as alice:
        await alice.say(MARKET, "before the kill")
        async with funded(cluster, 1, "v1") as bob:
            sent = [await bob.buy(MARKET, "1", "0.01") for _ in range(3)]
            cluster.kill("v1")
        await alice.confirm(await alice.cancel_all())  # the other three go on
        await alice.say(MARKET, "while v1 was away")
        await trio.to_thread.run_sync(cluster.start_node, "v1")
    async with Trader.connect(cluster.node("v0").api, bob.wallet) as bob:
        for order in sent:
            await bob.wait_executed(order.id)

    (talk,) = await until(lambda: talks(cluster), lambda found: len(found) == 1)
    assert len(talk) >= 2
    votes = await metric(cluster, "v1", "outcry_consensus_votes")
    await until(lambda: votes_in_a_new_block(cluster, "v1"), lambda now: now > votes)
    await assert_one_history(cluster)
    for node in cluster.state.nodes:
        assert await metric(cluster, node.name, "outcry_consensus_evidence") == 0, "signed twice"
