"""A signed withdrawal on its way through a node."""

import httpx
import pytest

from outcry.exchange.envelope import envelope_id, sign_withdrawal
from outcry.exchange.types.faults import BadSignature
from outcry.node.api.server import serve_api
from tests.node.api.api_world import FUNDS, Trader, open_world
from tests.node.orders.test_gossiped_orders import gossip

ALICE = Trader(1)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        made.deposit(ALICE, 0, FUNDS)
        await made.block()
        yield made


def withdrawal(world, nonce=1, last_valid=100):
    terms = {"nonce": nonce, "expires_ms": 2**62, "last_valid": last_valid}
    domain = world.node.genesis.domain()
    return sign_withdrawal(ALICE.owner, domain, "USD", "2.5", ALICE.address, "0", **terms)


def is_held(world, wire):
    return envelope_id(wire, world.network) in world.node.mempool


async def test_the_route_for_withdrawals_takes_it_and_its_state_is_told(world, nursery):
    url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
    body = {"envelope": "0x" + withdrawal(world).hex()}
    async with httpx.AsyncClient(base_url=url, trust_env=False) as http:
        assert (await http.post("/v1/orders", json=body)).json()["error"]["code"] == "E402"
        receipt = (await http.post("/v1/withdrawals", json=body)).json()
        path = f"/v1/envelopes/{receipt['envelope']}"
        waiting = (await http.get(path)).json()
        assert (waiting["state"], waiting["last_valid"]) == ("accepted", receipt["last_valid"])
        await world.block()
        assert (await http.get(path)).json()["state"] == "executed"
        again = {"envelope": "0x" + withdrawal(world, last_valid=101).hex()}
        refused = await http.post("/v1/withdrawals", json=again)
    assert (refused.status_code, refused.json()["error"]["code"]) == (409, "E114")
    assert world.node.exchange.account(ALICE.address).balances[0] == (FUNDS - 2_500_000, 0)


async def test_it_comes_by_gossip_and_from_validators_unless_it_is_forged_or_over(world):
    gossiped, pushed, over = withdrawal(world), withdrawal(world, 2), withdrawal(world, 3, 0)
    await gossip(world, [gossiped])
    await world.node.intake.take({pushed: 1, over: 1})
    assert [is_held(world, wire) for wire in (gossiped, pushed, over)] == [True, True, False]
    with pytest.raises(BadSignature):
        await gossip(world, [withdrawal(world, 4).replace(b"\xa32.5", b"\xa39.5")])
