"""What strangers may cost a node's API: each address has its share, and others find room."""

import errno
import socket
from contextlib import AsyncExitStack, asynccontextmanager, suppress

import anyio
import httpx
import msgspec
import pytest
import structlog
import trio

from outcry.node.api import application as applications
from outcry.node.api import connection as connections
from outcry.node.api import server as servers
from outcry.node.api.connection import Connection
from outcry.node.api.server import serve_api
from outcry.node.api.shares import Shares
from outcry.node.api.turns import Turns
from tests.node.api.api_world import open_world
from tests.node.api.test_api_server import HEALTH, UPGRADE, dialled, rest, serving, until

ALICE, BOB = "203.0.113.1", "203.0.113.2"  # whom a proxy speaks for
BEHIND = {"proxies": ["127.0.0.1"]}


def of(client, request):
    """`request`, as a proxy hands it on for `client`."""
    return request.replace(b"Host: x\r\n", b"Host: x\r\nX-Forwarded-For: %s\r\n" % client.encode())


def refusal(answer):
    """Status and code of a raw answer, which says when to come back."""
    head, _, body = answer.partition(b"\r\n\r\n")
    assert b"retry-after: 1" in head
    return int(head[9:12]), msgspec.json.decode(body)["error"]["code"]


@asynccontextmanager
async def dialled_from(world, host):
    """A connection from another address of this machine."""
    with trio.socket.socket() as sock:
        await sock.bind((host, 0))
        await sock.connect(("127.0.0.1", world.port))
        yield trio.SocketStream(sock)


async def test_one_address_leaves_connections_for_others(tmp_path, monkeypatch):
    monkeypatch.setattr(servers, "CONNECTIONS_MAX", 4)
    async with serving(tmp_path) as world, AsyncExitStack() as stack:
        for _ in range(2):
            stream = await stack.enter_async_context(dialled(world))
            await stream.send_all(HEALTH)
            await until(stream, b"}")
        async with dialled(world) as third:
            await third.send_all(HEALTH)
            assert refusal(await rest(third)) == (429, "E412")
        async with dialled_from(world, "127.0.0.2") as other:
            await other.send_all(HEALTH)
            assert b" 200 " in await until(other, b"}")


async def test_a_node_without_room_says_so(tmp_path, monkeypatch):
    monkeypatch.setattr(servers, "CONNECTIONS_MAX", 0)
    async with serving(tmp_path) as world, dialled(world) as stream:
        assert refusal(await rest(stream)) == (503, "E494")


async def test_connections_of_a_trusted_proxy_are_not_one_client(tmp_path, monkeypatch):
    monkeypatch.setattr(servers, "CONNECTIONS_MAX", 4)
    async with serving(tmp_path, **BEHIND) as world, AsyncExitStack() as stack:
        for _ in range(4):
            stream = await stack.enter_async_context(dialled(world))
            await stream.send_all(HEALTH)
            assert b" 200 " in await until(stream, b"}")


async def test_connections_take_half_of_the_files_that_a_process_may_open(tmp_path, monkeypatch):
    monkeypatch.setattr(servers, "open_files_max", lambda: 100)
    async with serving(tmp_path) as world, httpx.AsyncClient(trust_env=False) as client:
        answer = await client.get(world.url + "/metrics")
        assert "outcry_api_server_shares_most 50.0" in answer.text


async def test_without_a_file_descriptor_newcomers_wait_and_the_log_stays_short(
    tmp_path, monkeypatch
):
    accept, failures = socket.socket.accept, iter(range(30))

    def exhausted(listener):
        if next(failures, None) is not None:
            raise OSError(errno.EMFILE, "Too many open files")
        return accept(listener)

    monkeypatch.setattr(servers, "EXHAUSTED_PAUSE_S", 0.001)
    monkeypatch.setattr(socket.socket, "accept", exhausted)
    with structlog.testing.capture_logs() as lines:
        async with serving(tmp_path) as world, dialled(world) as stream:
            await stream.send_all(HEALTH)
            assert b" 200 " in await until(stream, b"}")
    assert [line["event"] for line in lines].count("connections_wait") == 1


def unfinished(size, sent):
    head = "POST /v1/envelopes HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
    return f"{head}Content-Length: {size}\r\n\r\n".encode() + bytes(sent)


async def test_bodies_that_never_end_take_only_their_clients_share(tmp_path, monkeypatch):
    monkeypatch.setattr(applications, "BODIES_BYTES_MAX", 400_000)
    async with serving(tmp_path, **BEHIND) as world, AsyncExitStack() as stack:
        async with trio.open_nursery() as nursery:

            async def expect_refusal(stream):
                assert refusal(await until(stream, b"}}")) == (429, "E412")
                nursery.cancel_scope.cancel()  # of one; the others are waited for

            for _ in range(3):
                stream = await stack.enter_async_context(dialled(world))
                await stream.send_all(of(ALICE, unfinished(1_000_000, 90_000)))
                nursery.start_soon(expect_refusal, stream)
        async with dialled(world) as stream:
            await stream.send_all(of(BOB, unfinished(90_000, 90_000)))
            assert b"E401" in await until(stream, b"}}")  # it was read, and makes no sense


async def test_streams_of_one_client_leave_room_for_others(tmp_path):
    async with serving(tmp_path, streams=4, **BEHIND) as world, AsyncExitStack() as stack:

        async def opened(client):
            stream = await stack.enter_async_context(dialled(world))
            await stream.send_all(of(client, UPGRADE))
            return await until(stream)

        assert b" 101 " in await opened(ALICE)
        assert b" 101 " in await opened(ALICE)
        assert b" 429 " in await opened(ALICE)
        assert b" 101 " in await opened(BOB)


@pytest.fixture
async def connect():
    """Makes pairs of a client's stream and the connection that a server has of it."""
    unread, turns = Shares("unread bytes", 100_000_000), Turns()
    listener = (await trio.open_tcp_listeners(0, host="127.0.0.1"))[0]

    async def connected():
        client = await trio.open_tcp_stream("127.0.0.1", listener.socket.getsockname()[1])
        return client, Connection(await listener.accept(), "somebody", unread, turns)

    async with listener, trio.open_nursery() as nursery:
        nursery.start_soon(turns.run)
        yield connected
        nursery.cancel_scope.cancel()


async def test_answers_that_nobody_reads_take_only_their_clients_share(connect):
    (one, first), (other, second) = await connect(), await connect()
    async with one, other, trio.open_nursery() as nursery:
        nursery.start_soon(first.send, b"HTTP/1.1 200 OK\r\n\r\n" + bytes(40_000_000))
        await trio.testing.wait_all_tasks_blocked()
        with pytest.raises(anyio.BrokenResourceError):
            await second.send(b"HTTP/1.1 200 OK\r\n\r\n" + bytes(40_000_000))
        nursery.cancel_scope.cancel()


async def test_who_sends_much_before_a_stream_begins_gets_none(connect):
    client, connection = await connect()
    async with client:
        await client.send_all(bytes(connections.AHEAD_BYTES_MAX + 1))
        received = 0
        while received <= connections.AHEAD_BYTES_MAX:
            received += len(await connection.receive())
        assert connection.detach() is None


async def test_nothing_is_read_of_a_client_whose_connection_is_about_to_end(connect):
    client, connection = await connect()
    async with client:
        connection.end_soon()
        await client.send_all(b"more")
        with trio.move_on_after(0.1) as waiting:
            await connection.receive()
    assert waiting.cancelled_caught


@pytest.mark.long
async def test_a_client_that_sends_for_ever_is_cut_off_after_its_answer(tmp_path, monkeypatch):
    monkeypatch.setattr(connections, "UNREAD_BODY_TIMEOUT_S", 0.2)
    async with serving(tmp_path) as world, dialled(world) as stream:
        stream.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4_096)
        head = b"GET /v1/openapi.json HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
        await stream.send_all(head)
        with trio.fail_after(30), suppress(trio.BrokenResourceError):
            while True:
                await stream.send_all(b"10000\r\n" + bytes(65_536) + b"\r\n")


async def test_a_mistake_that_repeats_is_logged_once(tmp_path, monkeypatch):
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        monkeypatch.setattr(type(world.node), "status", lambda _self: 1 // 0)
        with structlog.testing.capture_logs() as lines:
            async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
                for _ in range(20):
                    assert (await client.get("/v1/status")).status_code == 500
        (line,) = (line for line in lines if line["event"] == "request_failed")
        assert line["exc_info"]
        nursery.cancel_scope.cancel()
