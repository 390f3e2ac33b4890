"""What a node tells of leases: who keeps a file, until when, and what space costs."""

import httpx
import pytest

from outcry.features.leases.types import EndLease, Lease, LeasesFull
from outcry.node.api.server import serve_api
from outcry.primitives.ipfs.cid import to_text
from tests.exchange.lease_world import file
from tests.node.api.api_client import connected
from tests.node.api.api_people import EPOCH_MS, START_MS
from tests.node.api.api_world import Trader, open_world
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving

GIB = 2**30


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        yield made


@pytest.fixture
async def get(world, nursery):
    url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)

    async def ask(path):
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            return (await client.get(path)).json()

    return ask


async def test_an_account_sees_what_is_kept_for_it_until_when_and_by_whom(world, get):
    alice = Trader(1)
    await world.fund(alice)
    await world.do(alice, Lease(file(1), 1_000, bytes(32), 2))
    told = await get(f"/v1/leases?account={alice.hex}")
    (lease,) = told["leases"]
    assert (lease["cid"], lease["size"], lease["is_free"]) == (to_text(file(1)), 1_000, True)
    assert (lease["last"], lease["until_ms"]) == (3, START_MS + 3 * EPOCH_MS)
    assert lease["keepers"] == [], "nobody was drawn yet"
    assert (told["free_bytes"], told["free_bytes_used"], told["epoch_ms"]) == (GIB, 1_000, EPOCH_MS)
    assert (told["token"], told["units_per_gib"]) == ("ETH", 0)

    world.node.exchange.leases.give_keys(bytes(32))
    (found,) = (await get(f"/v1/leases/{to_text(file(1))}"))["leases"]
    assert len(found["keepers"]) == 3
    assert set(found["keepers"]) < {"v0", "v1", "v2", "v3"}

    await world.do(alice, EndLease(file(1)))
    assert (await get(f"/v1/leases?account={alice.hex}"))["leases"] == []
    assert (await get(f"/v1/leases/{to_text(file(1))}"))["leases"] == []


async def test_who_never_came_has_leased_nothing(get):
    told = await get(f"/v1/leases?account={Trader(9).hex}")
    assert (told["leases"], told["free_bytes_used"]) == ([], 0)


async def test_a_network_without_stakes_leases_nothing(tmp_path, nursery):
    async with open_world(tmp_path, staked=False) as world:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            answer = await client.get(f"/v1/leases/{to_text(file(1))}")
        assert answer.json()["error"]["code"] == "E231"
        nursery.cancel_scope.cancel()


async def test_a_trader_leases_a_file_and_hears_what_becomes_of_it(tmp_path):
    (tmp_path / "plan").write_bytes(b"hold")
    async with serving(tmp_path) as world:
        alice = Trader(1)
        await world.fund(alice)
        async with connected(world) as stream, trading(world) as trader:
            await stream.subscribe("account", account=alice.hex)
            two_epochs_and_a_bit = 2 * EPOCH_MS / 1_000 + 1
            await done(
                trader, await trader.leases.lease_file(tmp_path / "plan", two_epochs_and_a_bit)
            )
            (event,) = (await stream.hear())["data"]["events"]
            assert (event["type"], event["size"], event["units"]) == ("leased", 4, 0)
            (lease,) = (await trader.leases()).leases
            assert (lease.cid, lease.last) == (event["cid"], 4), "three epochs after this one"
            await done(trader, await trader.leases.end_lease(lease.cid))
            (event,) = (await stream.hear())["data"]["events"]
            assert (event["type"], event["cid"]) == ("lease_ended", lease.cid)
            (tmp_path / "plan").write_bytes(b"")
            with pytest.raises(LeasesFull):
                await trader.leases.lease_file(tmp_path / "plan", 1)
