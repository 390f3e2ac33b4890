"""A node refuses overdrawn owners, and reports what becomes of envelopes that are carried over."""

from itertools import count

import httpx
import pytest

from outcry.client import Viewer
from outcry.exchange.envelope import seal_envelope, sign_envelope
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
    async with serving(tmp_path, validators=4) as made:
        await made.fund(EVE)
        yield made


def allowance_of(world, who):
    exchange = world.node.exchange
    return exchange.context.the(Allowances).table.of(exchange.accounts.known(who.address))


async def test_an_owner_can_read_its_allowance(world):
    allowance, now_ms = allowance_of(world, EVE), world.node.exchange.time_ms
    allowance.charge(allowance.size + 7, now_ms)
    url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
    async with Viewer.connect(url) as viewer:
        found = await viewer.allowance(EVE.address)
    assert (found.is_enforced, found.available, found.size) == (True, -7, allowance.size)
    assert found.refill_per_hour > found.size


@pytest.mark.parametrize("is_sealed", [False, True])
async def test_large_envelopes_on_credit_wait_for_those_under_way(world, monkeypatch, is_sealed):
    monkeypatch.setattr(scheduler, "PLACES_ITEMS_MIN", 2)
    monkeypatch.setattr(scheduler, "PLACE_WORK", 20_000)
    node, rich, nonces = world.node, Trader(42), count(70)
    await world.fund(rich)
    allowance_of(world, EVE).set_funds(0, node.exchange.time_ms)

    def envelope(who, orders):
        fields = who.key, world.network, who.address, next(nonces), 99, [buy(1, 1)] * orders
        return seal_envelope(*fields, node.groups.of(1)) if is_sealed else sign_envelope(*fields)

    async def codes(*wires):
        checks = decode(encode(await Prechecked.of(node.exchange, node.genesis.domain(), wires)))
        return [getattr(one, "code", "") for one in await node.intake.submit(list(wires), checks)]

    first, second, third = (envelope(EVE, 64) for _ in range(3))
    assert await codes(first, second, third) == ["", "", "E117"]
    assert await codes(third, first, envelope(EVE, 16), envelope(rich, 64)) == ["E117", "", "", ""]
    node.mempool.executed([held.verdict.id for held in node.mempool.unexecuted()], 5)
    assert await codes(third) == [""]


async def test_an_overdrawn_owner_hears_for_how_long_to_wait(world):
    exchange, allowance = world.node.exchange, allowance_of(world, EVE)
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
