"""A request for an envelope's status can wait at the node for its block."""

import pytest
import trio

from outcry.exchange.types.actions import CancelAll
from tests.node.api.api_world import Trader
from tests.node.api.test_api_live import asking
from tests.node.api.test_api_server import serving
from tests.waiting import until

EVE = Trader(41)


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        await world.fund(EVE)
        yield world


async def ask(world, name, wait_ms):
    async with asking(world) as client:
        return await client.get(f"/v1/envelopes/0x{name.hex()}", params={"wait_ms": wait_ms})


async def test_each_request_is_answered_with_the_block(world, monkeypatch):
    (name,) = await world.submit(EVE.sign(world.network, CancelAll(None)))
    states, lookups, envelope = [], [], world.node.envelope

    async def counted(name):
        lookups.append(status := await envelope(name))
        return status

    async def hear():
        states.append((await ask(world, name, 5_000)).json()["state"])

    monkeypatch.setattr(world.node, "envelope", counted)
    async with trio.open_nursery() as nursery:
        for _ in range(2):
            nursery.start_soon(hear)
        await until(lambda: len(lookups) == 2)
        assert world.node.wishes == 2, "a resting network is woken before the wait"
        await world.block()
    assert states == ["executed"] * 2


async def test_without_a_block_the_answer_comes_when_the_wait_is_over(world):
    (name,) = await world.submit(EVE.sign(world.network, CancelAll(None)))
    assert (await ask(world, name, 1)).json()["state"] == "accepted"


@pytest.mark.parametrize(("wait_ms", "code"), [(5_000, "E404"), (5_001, "E401"), (-1, "E401")])
async def test_nobody_waits_for_an_unknown_envelope_or_for_long(world, wait_ms, code):
    assert (await ask(world, bytes(32), wait_ms)).json()["error"]["code"] == code
