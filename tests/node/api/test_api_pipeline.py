"""Binary envelopes on streams: order, batches, limits and outcomes."""

import msgspec
import pytest
import trio

from outcry.exchange.types.actions import Cancel, CancelAll
from outcry.node.api.pipeline import batching, submissions
from outcry.node.api.routes.envelopes import explained
from tests.node.api.api_client import connected
from tests.node.api.api_world import Trader
from tests.node.api.test_api_stream import serving


async def send(client, *fields):
    await client.socket.send_message(msgspec.msgpack.encode(fields))


def hold_batches(world):
    """Note the node's batches, and admit none until the event is set."""
    batches, released, submit = [], trio.Event(), world.node.submit

    async def held(wires):
        batches.append(b"".join(wires))
        await released.wait()
        return await submit(wires)

    world.node.submit = held
    return batches, released


async def test_each_envelope_gets_its_result_and_a_followed_one_its_outcome(tmp_path):
    async with serving(tmp_path) as world, connected(world) as client:
        await world.fund(alice := Trader(1))
        await send(client, "a", [alice.sign(world.network, Cancel(0, 9)), b"x"], True)
        await send(client, "b", [alice.sign(world.network, CancelAll(None))])
        first, second = await client.hear(), await client.hear()
        assert (first["id"], second["id"]) == ("a", "b")
        taken, refused = first["results"]
        assert refused["error"]["code"] == "E101"
        await world.block()
        status = await world.node.envelope(bytes.fromhex(taken["receipt"]["envelope"][2:]))
        pushed = msgspec.convert((await client.hear())["envelopes"], list[type(status)])
        assert pushed == [explained(world.node, status)]
        assert status.rejections


@pytest.mark.parametrize("most", [1, 3])
async def test_streams_share_batches_and_keep_their_order(tmp_path, monkeypatch, most):
    monkeypatch.setattr(batching, "BATCHES_MAX", most)
    async with serving(tmp_path) as world, connected(world) as one, connected(world) as other:
        batches, released = hold_batches(world)
        for client, name in ((one, "a"), (one, "b"), (other, "x"), (other, "y")):
            await send(client, name, [name.encode()])
            assert (await client.ask(op="ping"))["type"] == "pong"
        assert batches == [b"a", b"x"][:most]
        released.set()
        assert [(await client.hear())["id"] for client in (one, one, other, other)] == list("abxy")
        assert most > 1 or batches == [b"a", b"xyb"]


async def test_a_stream_with_too_much_in_flight_is_not_read(tmp_path, monkeypatch):
    monkeypatch.setattr(submissions, "IN_FLIGHT_ITEMS_MAX", 1)
    async with serving(tmp_path) as world, connected(world) as client:
        batches, released = hold_batches(world)
        for number in range(3):
            await send(client, number, [b"x"])
        await trio.testing.wait_all_tasks_blocked()
        released.set()
        assert [(await client.hear())["id"] for _ in range(3)] == [0, 1, 2]
        assert batches == 3 * [b"x"]


async def test_binary_messages_have_the_limits_of_requests(tmp_path):
    async with serving(tmp_path, envelopes_per_second=2) as world, connected(world) as client:
        for wires, code in ((3 * [b"x"], "E429"), (257 * [b"x"], "E401"), ([], "E401")):
            await send(client, 1, wires)
            assert (await client.hear())["error"]["code"] == code


async def test_short_answers_do_not_overtake_long_ones(tmp_path):
    async with serving(tmp_path) as world, connected(world) as client:
        _, released = hold_batches(world)
        for number, count in enumerate((1, 100, 1)):
            await send(client, number, count * [b"x"])
        await client.ask(op="ping")
        released.set()
        assert [(await client.hear())["id"] for _ in range(3)] == [0, 1, 2]
