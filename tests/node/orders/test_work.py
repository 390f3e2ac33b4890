"""A node refuses overdrawn owners, and reports what becomes of envelopes that are carried over."""

import httpx
import pytest

from outcry.exchange.envelope import seal_envelope
from outcry.exchange.types.actions import Cancel, CancelAll, Together
from outcry.exchange.work import scheduler
from outcry.exchange.work.allowances import Allowances
from outcry.node.ipc.encoding import decode, encode
from outcry.node.orders.admission_state import Prechecked
from tests.exchange.world import buy
from tests.node.api.api_world import Trader
from tests.node.api.test_api_stream import serving

EVE = Trader(41)


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path, validators=4, version=8) as made:
        await made.fund(EVE)
        yield made


async def test_an_overdrawn_owner_hears_for_how_long_to_wait(world):
    exchange = world.node.exchange
    allowance = exchange.context.the(Allowances).table.of(exchange.accounts.known(EVE.address))
    allowance.charge(allowance.size + allowance.refill(2_500) // 1_000, exchange.time_ms)
    url = world.url.replace("ws://", "http://").removesuffix("/stream") + "/envelopes"
    order = "0x" + EVE.sign(world.network, buy(1, 1)).hex()
    async with httpx.AsyncClient(trust_env=False) as http:
        for body in {"envelope": order}, {"envelopes": [order]}:
            answer = await http.post(url, json=body)
            found = (
                answer.status_code,
                answer.json()["error"]["code"],
                answer.headers["retry-after"],
            )
            assert found == (429, "E117", "3")
    await world.submit(EVE.sign(world.network, CancelAll(None)))


async def test_the_bound_on_sealed_envelopes_travels_to_the_other_process(world, monkeypatch):
    monkeypatch.setattr(scheduler, "SEALED_WORK", 30_000)
    node, signer = world.node, (EVE.key, world.network, EVE.address)
    wires = [seal_envelope(*signer, n, 99, [buy(1, 1)], node.groups.of(1)) for n in (70, 71, 72)]
    checks = decode(encode(await Prechecked.of(node.exchange, node.genesis.domain(), wires)))
    answers = await node.intake.submit(wires, checks)
    assert [getattr(one, "code", "") for one in answers] == ["", "", "E118"]


@pytest.mark.parametrize(
    ("actions", "outcome"),
    [([CancelAll(None)], ("executed", "")), ([Together(), Cancel(0, 9)], ("rejected", "E203"))],
)
async def test_an_envelope_is_sequenced_until_a_later_block_executes_it(
    world, monkeypatch, actions, outcome
):
    monkeypatch.setattr(scheduler, "BLOCK_UNITS_MAX", 1)
    await world.submit(*(EVE.sign(world.network, *actions) for _ in range(2)))
    (name,) = (await world.block()).result.waiting
    assert (await world.node.envelope(name)).state == "sequenced"
    update = await world.block()
    status = await world.node.envelope(name)
    assert (status.state, status.code) == outcome
    assert update.refused == ({name: EVE.address} if status.code else {})
