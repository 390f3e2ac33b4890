"""Streams in workers get the same bytes as others, and cost the node nothing for an update."""

import re
import subprocess
import sys
from contextlib import AsyncExitStack

import httpx
import msgspec
import pytest
import trio
from trio_websocket import ConnectionRejected, open_websocket_url

from outcry.client import Viewer
from outcry.node.api import stream
from outcry.node.api.sockets import pool, websocket, worker
from outcry.node.ipc.channel import Channel
from tests.children import children_running
from tests.node.api.api_client import WAIT_S, connected
from tests.node.api.api_world import MARKET, Trader, buy
from tests.node.api.routes.test_api_waiting_orders import http
from tests.node.api.sockets.hosts import use_host
from tests.node.api.test_api_server import UPGRADE, dialled, frame, rest, until
from tests.node.api.test_api_stream import serving
from tests.sizes import sized

SUBSCRIBE = frame(1, b'{"op":"subscribe","channel":"blocks"}')


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.port = Trader(1), httpx.URL(world.url).port
        await world.fund(world.alice)
        yield world


@pytest.fixture
def in_workers(monkeypatch):
    use_host(monkeypatch, "worker")


async def reaches(world, **wanted):
    """Wait until the metrics of streams have these values."""
    async with httpx.AsyncClient(base_url=http(world), trust_env=False, timeout=WAIT_S) as client:
        with trio.fail_after(WAIT_S):
            while True:
                text = (await client.get("/metrics")).text
                found = dict(re.findall(r"(?m)^outcry_api_stream_(\w+?)(?:_total)? (\d+)", text))
                if all(int(found[name]) == value for name, value in wanted.items()):
                    return
                await trio.sleep(0.05)


@pytest.mark.exhaustive
@pytest.mark.usefixtures("in_workers")
@pytest.mark.parametrize("integers", ["strings", "numbers"])
async def test_a_worker_sends_the_same_bytes_as_the_node(world, monkeypatch, integers):
    monkeypatch.setattr(stream, "LOCAL_SUBSCRIBERS_MAX", 1)
    monkeypatch.setattr(stream, "FALLBACK_SUBSCRIBERS_MAX", 1)
    url = f"{world.url}?integers={integers}"
    request = f'{{"op":"subscribe","channel":"book","market":"{MARKET}","group":5}}'
    async with open_websocket_url(url) as first, open_websocket_url(url) as second:
        await first.send_message(request)
        await second.send_message(request)
        for sequence in range(3):
            text = await first.get_message()
            assert await second.get_message() == text
            told, form = msgspec.json.decode(text), str if integers == "strings" else int
            assert (told["group"], told["sequence"]) == (form(5), form(sequence))
            await world.do(world.alice, buy(100, 1))
        await reaches(world, streams=2, in_workers=1, received=2)
    await reaches(world, streams=0, subscriptions=0, topics=0)


@pytest.mark.long
@pytest.mark.usefixtures("in_workers")
async def test_an_update_crosses_once_for_ten_times_the_subscribers(world, monkeypatch):
    notices, notify, clients = [], Channel._notify, []

    def counted(channel, name, *arguments):
        notices.append(name)
        notify(channel, name, *arguments)

    monkeypatch.setattr(Channel, "_notify", counted)
    async with AsyncExitStack() as stack:
        for subscribers in (3, 30):
            while len(clients) < subscribers:
                clients.append(await stack.enter_async_context(connected(world)))
                await clients[-1].subscribe("book", market=MARKET)
            notices.clear()
            await world.do(world.alice, buy(100, 1))
            assert {(await client.hear())["type"] for client in clients} == {"update"}
            assert notices == ["HostInterface.publish"]


@pytest.mark.usefixtures("in_workers")
async def test_frames_behind_a_subscription_move_with_their_socket(world):
    pings = b"".join(frame(1, b'{"op":"ping","id":%d}' % number) for number in (1, 2))
    async with dialled(world) as raw:
        await raw.send_all(UPGRADE + SUBSCRIBE + pings[:-5])
        assert b"snapshot" in await until(raw, b'"pong","id":1')
        await raw.send_all(pings[-5:])
        await until(raw, b'"pong","id":2')


@pytest.mark.long
@pytest.mark.usefixtures("in_workers")
async def test_a_stream_submits_in_the_node_until_it_subscribes_and_then_in_a_worker(world):
    async def submit():
        wire = world.alice.sign(world.network, buy(100, 1))
        await client.socket.send_message(msgspec.msgpack.encode([1, [wire], True]))
        assert "receipt" in (await client.hear())["results"][0]

    async with connected(world) as client:
        await submit()
        await reaches(world, workers=0)
        await client.subscribe("trades", market=MARKET)
        await submit()
        await world.block()
        assert len((await client.hear())["envelopes"]) == 2


@pytest.mark.long
@pytest.mark.usefixtures("in_workers")
async def test_the_limits_of_a_client_hold_across_workers(tmp_path, monkeypatch):
    monkeypatch.setattr(pool, "SPREAD_STREAMS_MIN", 1)
    monkeypatch.setattr(stream, "CLIENT_STREAMS_MAX", 3)
    monkeypatch.setattr(stream, "ALL_SUBSCRIPTIONS_MIN", 6)
    monkeypatch.setattr(stream, "SUBSCRIPTIONS_PER_STREAM", 0)
    async with serving(tmp_path) as world, AsyncExitStack() as stack:
        for workers in (1, 2, 2):
            client = await stack.enter_async_context(connected(world))
            await client.subscribe("blocks")
            await reaches(world, workers=workers)
        told = await client.ask(op="subscribe", channel="trades", market=MARKET)
        assert told["error"]["code"] == "E412"
        with pytest.raises(ConnectionRejected) as caught:
            await stack.enter_async_context(connected(world))
        assert caught.value.status_code == 429


@pytest.mark.long
@pytest.mark.usefixtures("in_workers")
async def test_a_worker_without_streams_ends(world, monkeypatch):
    monkeypatch.setattr(pool, "IDLE_BEATS_MAX", 0)
    async with connected(world) as client:
        await client.subscribe("blocks")
    await reaches(world, workers=0, worker_failures=0)


@pytest.mark.long
@pytest.mark.usefixtures("in_workers")
async def test_a_worker_answers_no_ping_while_its_node_is_silent(world, monkeypatch):
    monkeypatch.setattr(pool, "HEARTBEAT_S", 10 * WAIT_S)
    monkeypatch.setattr(worker, "LIVE_S_MAX", 0)
    async with connected(world) as client:
        await client.socket.ping()
        await client.subscribe("blocks")
        with trio.move_on_after(0.2) as waiting:
            await client.socket.ping()
        assert waiting.cancelled_caught
        await client.socket._stream.aclose()


async def test_a_host_gives_the_same_pong_as_the_node(world, monkeypatch):
    async with connected(world) as client:
        monkeypatch.setattr(websocket, "QUIET_S_MIN", WAIT_S)
        pong = await client.ask(op="ping")
        monkeypatch.setattr(websocket, "QUIET_S_MIN", 0)
        assert await client.ask(op="ping") == pong


@pytest.mark.long
async def test_a_silent_client_is_pinged_and_then_dropped(world, monkeypatch):
    monkeypatch.setattr(websocket, "PING_INTERVAL_S", 0)
    monkeypatch.setattr(websocket, "SILENT_TIMEOUT_S", 0.1)
    async with dialled(world) as raw:
        await raw.send_all(UPGRADE)
        assert (await rest(raw)).endswith(b"\x89\x00")


async def test_nothing_is_read_of_a_client_while_its_message_is_answered(world, monkeypatch):
    asked, may_answer, answer = [], trio.Event(), stream._Stream.answer

    async def slowly(self, request):
        asked.append(request.id)
        await may_answer.wait()
        await answer(self, request)

    monkeypatch.setattr(stream._Stream, "answer", slowly)
    async with connected(world) as client:
        for number in (1, 2):
            await client.send(op="ping", id=number)
        await trio.testing.wait_all_tasks_blocked(0.05)
        assert asked == [1]
        may_answer.set()
        assert [(await client.hear())["id"] for _ in range(2)] == [1, 2]


def worker_processes():
    return children_running(worker.__name__)


@pytest.mark.process
@pytest.mark.parametrize("harm", sized(["suspend"], ["kill", "suspend"]))
async def test_a_failed_worker_is_replaced_and_trading_goes_on(world, monkeypatch, harm):
    monkeypatch.setattr(stream, "LOCAL_SUBSCRIBERS_MAX", 0)
    monkeypatch.setattr(pool, "MOVE_S_MAX", WAIT_S)
    monkeypatch.setattr(pool, "MISSED_BEATS_MAX", 4)
    async with Viewer.connect(http(world)) as sdk, sdk.stream("book", market=MARKET) as updates:
        await anext(updates)
        [first] = worker_processes()
        getattr(first, harm)()
        await world.do(world.alice, buy(100, 1))
        again = await anext(updates)
        assert (again.is_snapshot, again.book.bids) == (True, [(100, 1)])
        await world.do(world.alice, buy(100, 1))
        assert (await anext(updates)).book.bids == [(100, 2)]
        await reaches(world, workers=1, worker_failures=1, streams=1, in_workers=1)
        assert not first.is_running()


@pytest.mark.process
async def test_a_worker_says_goodbye_and_ends_when_its_node_stops(tmp_path, monkeypatch):
    monkeypatch.setattr(stream, "LOCAL_SUBSCRIBERS_MAX", 0)
    monkeypatch.setattr(pool, "MOVE_S_MAX", WAIT_S)
    monkeypatch.setattr(pool, "STOP_S_MAX", WAIT_S)
    async with serving(tmp_path) as world:
        raw = await trio.open_tcp_stream("127.0.0.1", httpx.URL(world.url).port)
        await raw.send_all(UPGRADE + SUBSCRIBE)
        await until(raw, b"snapshot")
        [process] = worker_processes()
    async with raw:
        assert (1001).to_bytes(2) + b"E494" in await rest(raw)
    assert not process.is_running()


@pytest.mark.process
async def test_if_no_worker_starts_the_node_serves_some_subscribers_itself(world, monkeypatch):
    monkeypatch.setattr(stream, "LOCAL_SUBSCRIBERS_MAX", 0)
    monkeypatch.setattr(stream, "FALLBACK_SUBSCRIBERS_MAX", 1)
    monkeypatch.setattr(pool, "MOVE_S_MAX", 0.1)
    monkeypatch.setattr(pool, "RESTART_PAUSE_S", 10 * WAIT_S)
    monkeypatch.setattr(pool, "VERSION", 0)
    async with connected(world) as first, connected(world) as second:
        await first.subscribe("blocks")
        assert (await second.ask(op="subscribe", channel="blocks"))["error"]["code"] == "E494"
        await reaches(world, workers=0, worker_failures=1)


@pytest.mark.process
def test_a_worker_imports_neither_the_exchange_nor_the_http_server():
    code = f"import sys, {worker.__name__}; print(*sys.modules)"
    names = subprocess.check_output([sys.executable, "-c", code], text=True).split()
    assert not {"outcry.exchange", "outcry.consensus", "libp2p", "anycorn"} & set(names)
