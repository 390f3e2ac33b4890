"""Streams refuse garbage, keep their limits, and say why they end."""

import socket

import msgspec
import pytest
import trio
from trio_websocket import ConnectionRejected, wrap_client_stream

from outcry.exchange.types.actions import Lifetime
from outcry.node.api import outbox
from outcry.node.api import stream as streams
from outcry.node.api.server import serve_api
from outcry.node.api.sockets import websocket, writer
from outcry.node.execution.feed import FEED_ITEMS_MAX, ChatUpdate
from tests.node.api.api_client import WAIT_S, Client, connected
from tests.node.api.api_world import MARKET, buy, open_world, sell
from tests.node.api.test_api_stream import serving
from tests.node.api.test_api_stream import world as world
from tests.waiting import PATIENCE_S

GARBAGE = [
    "",
    "x",
    "null",
    "[]",
    "{}",
    "\x00",
    "1e999",
    "NaN",
    "[" * 50_000,
    '{"op": "nope"}',
    '{"op": "subscribe"}',
    '{"op": "subscribe", "channel": "nope"}',
    '{"op": "subscribe", "channel": "book"}',
    '{"op": "subscribe", "channel": "book", "market": 5}',
    '{"op": "subscribe", "channel": "book", "market": "../../etc"}',
    '{"op": "subscribe", "channel": "book", "market": "BTC-USD", "room": "BTC-USD"}',
    '{"op": "subscribe", "channel": "candles", "market": "BTC-USD", "interval": "2m"}',
    '{"op": "subscribe", "channel": "candles", "market": "BTC-USD", "interval": "100ms"}',
    '{"op": "subscribe", "channel": "book", "market": "BTC-USD", "interval": "1m"}',
    '{"op": "subscribe", "channel": "account", "account": "0x12"}',
    '{"op": "subscribe", "channel": "chat", "room": "NOPE"}',
    '{"op": "subscribe", "channel": "blocks", "more": 1}',
    '{"op": "subscribe", "channel": "blocks", "id": 1.5}',
    '{"op": "subscribe", "channel": "blocks", "id": 99999999999999999999999}',
    '{"op": "unsubscribe", "channel": "account", "account": "0x' + "zz" * 20 + '"}',
    '{"op": "submit", "envelopes": []}',
    '{"op": "submit", "envelopes": ["0xzz"]}',
    '{"op": "submit", "envelopes": [null]}',
    '{"op": "submit", "envelopes": ' + str(["0x00"] * 65).replace("'", '"') + "}",
    '{"op": "ping", "id": "' + "x" * 65 + '"}',
    '{"op": "ping", "id": "\\ud800"}',
]


async def test_garbage_gets_an_error_and_the_stream_goes_on(world):
    async with connected(world) as client:
        for text in GARBAGE:
            await client.socket.send_message(text)
            told = await client.hear()
            assert told["type"] == "error", text
            assert told["error"]["code"] == "E401", text
            assert told["error"]["next"]
            assert (await client.ask(op="ping", id=1))["type"] == "pong"


async def test_a_refusal_names_the_request_even_if_its_operation_is_unknown(world):
    async with connected(world) as client:
        told = await client.ask(op="nope", id=5)
        assert (told["id"], told["error"]["next"]) == (5, "see docs/programming/api.md")


async def test_an_unknown_market_and_a_second_subscription_are_refused(world):
    async with connected(world) as client:
        told = await client.ask(op="subscribe", channel="book", market="NO-PE", id=3)
        assert (told["id"], told["error"]["code"]) == (3, "E201")
        await client.subscribe("book", market=MARKET)
        told = await client.ask(op="subscribe", channel="book", market=MARKET)
        assert told["error"]["code"] == "E401"


async def test_json_in_a_binary_message_is_refused(world):
    async with connected(world) as client:
        await client.socket.send_message(b'{"op": "ping"}')
        assert (await client.hear())["error"]["code"] == "E401"
        assert (await client.ask(op="ping"))["type"] == "pong"


async def test_too_many_mistakes_end_a_stream(world):
    async with connected(world) as client:
        for _ in range(streams.FAULTS_MAX):
            await client.socket.send_message("x")
        code, reason = await client.closed()
        assert (code, reason.split(":")[0]) == (4029, "E486")


@pytest.mark.usefixtures("no_stalls")
async def test_messages_that_come_too_fast_are_refused(world, monkeypatch):
    monkeypatch.setattr(streams, "MESSAGES_PER_SECOND_MAX", 3)
    async with connected(world) as client:
        kinds = [(await client.ask(op="ping")).get("error", {}).get("code") for _ in range(8)]
        assert "E429" in kinds


async def test_subscriptions_of_a_stream_are_bounded(world, monkeypatch):
    monkeypatch.setattr(streams, "SUBSCRIPTIONS_MAX", 2)
    async with connected(world) as client:
        await client.subscribe("blocks")
        await client.subscribe("trades", market=MARKET)
        told = await client.ask(op="subscribe", channel="book", market=MARKET)
        assert told["error"]["code"] == "E481"


async def test_streams_of_a_node_are_bounded(tmp_path):
    async with serving(tmp_path, streams=0) as world:
        with pytest.raises(ConnectionRejected) as caught:
            async with connected(world):
                raise AssertionError("a stream was taken")
    assert caught.value.status_code == 503
    assert msgspec.json.decode(caught.value.body)["error"]["code"] == "E487"


@pytest.mark.usefixtures("no_stalls")
async def test_a_stream_that_wants_nothing_is_closed(world, monkeypatch):
    monkeypatch.setattr(websocket, "IDLE_TIMEOUT_S", 0.2)
    async with connected(world) as silent, connected(world) as listening:
        await listening.subscribe("blocks")
        code, reason = await silent.closed()
        assert (code, reason.split(":")[0]) == (4009, "E485")
        await world.block()
        assert (await listening.hear())["type"] == "update"


@pytest.mark.long
async def test_an_oversized_message_closes_the_stream_with_1009(world):
    async with connected(world) as client:
        await client.socket.send_message("x" * 300_000)
        assert (await client.closed())[0] == 1009


async def test_submissions_share_the_allowance_of_http(tmp_path):
    async with serving(tmp_path, envelopes_per_second=2) as world, connected(world) as client:
        told = await client.ask(op="submit", envelopes=["0x00"] * 3)
        assert told["error"]["code"] == "E429"
        assert (await client.ask(op="submit", envelopes=["0x00"] * 2))["type"] == "receipts"


async def test_a_stopping_node_says_goodbye(tmp_path):
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        async with trio.open_nursery() as api:
            url = await api.start(serve_api, world.node, "127.0.0.1", 0)
            world.url = url.replace("http://", "ws://") + "/v1/stream"
            closed = []

            async def listen(task_status):
                async with connected(world) as client:
                    await client.subscribe("blocks")
                    task_status.started()
                    closed.append(await client.closed())

            await nursery.start(listen)
            api.cancel_scope.cancel()
        nursery.cancel_scope.deadline = trio.current_time() + WAIT_S
    assert closed[0][0] == 1001


async def test_a_mistake_in_a_channel_ends_its_streams_and_not_the_node(world, monkeypatch):
    async with connected(world) as client, connected(world) as other:
        await client.subscribe("blocks")
        await other.subscribe("trades", market=MARKET)
        monkeypatch.setattr("outcry.node.api.channels.blocks.hexed", lambda _data: 1 // 0)
        await world.block()
        assert (await client.closed())[0] == 1013
        monkeypatch.undo()
        await world.do(world.alice, sell(100, 1))
        await world.do(world.bob, buy(100, 1))
        assert (await other.hear())["type"] == "update"


async def test_when_the_feed_is_lost_streams_begin_anew(world):
    await world.node.say([world.alice.say(world.network, "hello")])
    (kept,) = world.node.chat.history(MARKET, 1)
    async with connected(world) as client:
        await client.subscribe("blocks")
        for _ in range(FEED_ITEMS_MAX + 2):  # one is being taken, and one is too many
            world.node.feed.publish(ChatUpdate((kept,)))
        code, reason = await client.closed()
        assert (code, reason.split(":")[0]) == (1013, "E484")
    async with connected(world) as client:
        await client.subscribe("blocks")
        await world.block()
        assert (await client.hear())["type"] == "update"


@pytest.mark.long
async def test_a_stream_that_does_not_read_is_cut_off(world, monkeypatch):
    monkeypatch.setattr(outbox, "OUTGOING_BYTES_MAX", 300_000)
    monkeypatch.setattr(writer, "SEND_TIMEOUT_S", PATIENCE_S)  # else a slow run ends it first
    port = int(world.url.split(":")[2].partition("/")[0])
    async with connected(world) as reading, trio.open_nursery() as nursery:
        raw = await trio.open_tcp_stream("127.0.0.1", port)
        raw.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4_096)
        slow = Client(await wrap_client_stream(nursery, raw, "x", "/v1/stream"))
        await slow.subscribe("account", account=world.alice.hex)
        await reading.subscribe("blocks")
        orders = [buy(1, 1, lifetime=Lifetime.IOC) for _ in range(64)]
        for _ in range(80):  # some 20 KB each: more than kernel and queue hold
            await world.do(world.alice, *orders)
            await reading.hear()
        code, reason = await slow.closed()
        assert (code, reason.split(":")[0]) == (4008, "E483")
        await world.block()
        assert (await reading.hear())["type"] == "update"
