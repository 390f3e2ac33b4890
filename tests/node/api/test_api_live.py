"""Whether a node's process works, and whether people should be sent to it."""

import httpx
import pytest
import trio

from outcry.node.api.server import open_port
from outcry.node.config import ApiSection
from outcry.node.faults import NotReady, VaultStopped
from tests.node.api.api_world import open_world
from tests.node.api.test_api_server import UPGRADE, dialled, rest, serving


def asking(world):
    return httpx.AsyncClient(base_url=world.url, trust_env=False)


async def test_a_node_that_takes_orders_and_gets_blocks_is_alive_and_ready(tmp_path):
    async with serving(tmp_path) as world, asking(world) as client:
        assert (await client.get("/livez")).json() == {"live": True}
        answer = await client.get("/readyz")
        assert (answer.status_code, answer.json()["ready"]) == (200, True)
        assert (await client.get("/v1/status")).json()["stalled_s"] == 0


@pytest.mark.parametrize(
    ("why", "stalled_s", "code"),
    [(NotReady("behind; wait"), 0, "E494"), (VaultStopped(), 0, "E420"), (None, 45, "E411")],
)
async def test_a_node_that_is_not_ready_says_why_and_stays_alive(tmp_path, why, stalled_s, code):
    async with serving(tmp_path) as world, asking(world) as client:
        world.node.why_closed, world.node.stalled_s = why, stalled_s
        answer = await client.get("/readyz")
        assert (answer.status_code, answer.json()["error"]["code"]) == (503, code)
        assert (await client.get("/livez")).status_code == 200


async def test_a_busy_client_at_the_same_address_does_not_make_a_node_look_dead(tmp_path):
    async with serving(tmp_path, requests_per_second=1) as world, asking(world) as client:
        for path in ("/livez", "/readyz"):
            statuses = [(await client.get(asked)).status_code for asked in ["/v1/tokens", path] * 5]
            assert 429 in statuses[::2]
            assert set(statuses[1::2]) == {200}


async def test_a_network_that_stands_still_does_not_look_healthy(tmp_path):
    async with serving(tmp_path) as world, asking(world) as client:
        world.node.stalled_s = 45
        assert (await client.get("/v1/status")).json()["stalled_s"] == 45
        assert "for 45 s" in (await client.get("/readyz")).json()["error"]["message"]
        assert (await client.get("/v1/health")).status_code == 200  # it takes orders, as before


async def test_a_process_is_alive_before_its_node_is_there(tmp_path):
    async with open_world(tmp_path) as world, open_port("127.0.0.1", 0) as port:
        world.url, world.port = port.url, int(port.url.rpartition(":")[2])
        async with port.starting(ApiSection()) as starting, trio.open_nursery() as nursery:
            async with asking(world) as client:
                assert (await client.get("/livez")).json() == {"live": True}
                for answer in (
                    await client.get("/readyz"),
                    await client.post("/v1/orders", content=bytes(1_000_000)),
                ):
                    assert (answer.status_code, answer.json()["error"]["code"]) == (503, "E494")
                    assert answer.headers["retry-after"] == "1"
            async with dialled(world) as stream:
                await stream.send_all(UPGRADE)
                assert (await rest(stream)).startswith(b"HTTP/1.1 503 ")
            starting.cancel()
            await nursery.start(port.serve, world.node)
            async with asking(world) as client:
                assert (await client.get("/readyz")).status_code == 200
            nursery.cancel_scope.cancel()


@pytest.mark.parametrize("path", ["/v1/blocks/999", f"/v1/envelopes/0x{'ab' * 32}"])
async def test_waiting_for_a_height_ends_a_rest_and_a_health_check_does_not(tmp_path, path):
    async with serving(tmp_path) as world, asking(world) as client:
        for asked in ("/v1/status", "/v1/health", "/readyz", path):
            await client.get(asked)
            assert world.node.wishes == (asked == path)


async def test_failing_settlement_makes_a_node_unhealthy_but_leaves_it_ready(tmp_path):
    async with serving(tmp_path) as world, asking(world) as client:
        world.node.settlement_trouble = "rollup block 7 is overdue; send coins for gas"
        error = (await client.get("/v1/health")).json()["error"]
        assert (error["code"], error["next"]) == ("E332", "send coins for gas")
        assert (await client.get("/readyz")).status_code == 200
