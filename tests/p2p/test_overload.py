"""What is cancelled, late or too much costs its stream, and leaves the connection whole."""

import itertools
import socket
import struct
from contextlib import asynccontextmanager

import pytest
import trio
import trio.testing
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.stream_muxer.yamux.yamux import DEFAULT_WINDOW_SIZE

from outcry.p2p import Limits, _links
from outcry.p2p.transport import outgoing, streams
from outcry.p2p.transport.incoming import READS_AT_ONCE
from tests.waiting import WAIT_S, until

LARGE = bytes(range(256)) * 2_000
PING = struct.pack("!BBHII", 0, 2, 1, 0, 7)
UNLIMITED = Limits(streams_per_second=1e6)


async def echo(_peer, request):
    return request


async def ask(asker, server, payload=b"shares"):
    return await asker.request(
        server.peer_id, "echo/1", payload, deadline_ms=60_000, response_bytes_max=len(LARGE)
    )


def muxer_of(network):
    (connection,) = network._swarm.get_connections()
    return connection.muxed_conn


def tcp_of(network):
    return muxer_of(network).secured_conn.conn.read_writer.read_write_closer.stream


@asynccontextmanager
async def open_pair(open_mesh, limits=UNLIMITED):
    """Two validators with small socket buffers, whose connection has to outlive the body."""
    async with open_mesh(2, limits=limits) as (first, second):
        for network in (first, second):
            sizes = {"request_bytes_max": len(LARGE), "response_bytes_max": len(LARGE)}
            network.serve("echo/1", echo, per_second=1e6, **sizes)
            for option in (socket.SO_SNDBUF, socket.SO_RCVBUF):
                tcp_of(network).stream.setsockopt(socket.SOL_SOCKET, option, 65_536)
        await until(lambda: first._gossip.wire.peers and second._gossip.wire.peers)
        muxer = muxer_of(first)
        with trio.fail_after(WAIT_S):
            yield first, second
        assert await ask(first, second) == b"shares"
        assert muxer_of(first) is muxer


async def cancel_at_each_step(act):
    """Run `act` again and again, cancelled one turn later each time, until it gets to its end."""
    done = trio.Event()

    async def run():
        await act()
        done.set()

    for turns in itertools.count():
        async with trio.open_nursery() as nursery:
            nursery.start_soon(run)
            for _ in range(turns):
                await trio.lowlevel.checkpoint()
            nursery.cancel_scope.cancel()
        if done.is_set():
            return


@pytest.mark.long
async def test_a_request_that_is_cancelled_at_any_step_leaves_nothing_behind(open_mesh):
    async with open_pair(open_mesh) as (first, second):
        slots = muxer_of(first).stream_backlog_semaphore
        free = slots.value
        await cancel_at_each_step(lambda: ask(first, second))
        assert slots.value == free


async def test_a_reset_that_takes_long_frees_its_slot(open_mesh, monkeypatch):
    async with open_pair(open_mesh) as (first, _):
        monkeypatch.setattr(streams, "CLOSE_MS_MAX", 0)
        slots = muxer_of(first).stream_backlog_semaphore
        free = slots.value
        stream = await first._swarm.new_stream(muxer_of(first).peer_id)
        await streams.reset(stream)
        assert slots.value == free


async def test_an_outbox_that_overflows_during_a_write_costs_only_its_stream(
    open_mesh, monkeypatch
):
    monkeypatch.setattr(_links, "FRAMES_QUEUE_MAX", 0)
    async with open_pair(open_mesh, Limits(outbox_bytes_max=2_000_000)) as (first, _):
        while first.send(1, 1, LARGE):
            await trio.testing.wait_all_tasks_blocked()
        assert first.statistics().refused == {"E511": 1}
        await first.links.receive()


async def test_a_slow_write_that_makes_progress_has_not_stalled(open_mesh, mock_clock):
    async def read_slowly(stream):
        reader = streams.CreditReader(stream)
        while await reader.receive_some():
            await trio.testing.wait_all_tasks_blocked()
            mock_clock.jump(1)

    mock_clock.rate = 1
    async with open_pair(open_mesh) as (first, second):
        second._host.set_stream_handler("/slow", read_slowly)
        stream = await streams.open_stream(first._host, muxer_of(first).peer_id, "/slow")
        windows = streams.WRITE_MS_MAX // 1_000 + 3
        await streams.send_all(stream, bytes(windows * DEFAULT_WINDOW_SIZE))


async def stop_reading(network, peer):
    """Leave what `peer` sends in the socket of `network`, until the returned event is set."""
    tcp, stopped, resume = tcp_of(network), trio.Event(), trio.Event()
    read = tcp.read

    async def read_later():
        stopped.set()
        await resume.wait()
        return await read()

    tcp.read = read_later
    await muxer_of(peer)._write_frame(PING)
    await stopped.wait()
    return resume


async def fill_socket(network, collect, peer):
    """Send more than the socket to `peer` holds; returns the event that lets `peer` read."""
    network.broadcast(1, b"widens the window")
    await collect(peer, 1)
    resume = await stop_reading(peer, network)
    network.broadcast(1, LARGE)
    await trio.testing.wait_all_tasks_blocked()
    return resume


async def test_a_node_whose_socket_is_full_goes_on_reading(open_mesh, collect):
    """If both ends waited to answer a ping, or to acknowledge a stream, none would read again."""
    async with open_pair(open_mesh) as (first, second):
        resume = await fill_socket(first, collect, second)
        await muxer_of(second)._write_frame(PING)
        second.broadcast(2, b"vote")
        assert await collect(first, 1) == [(2, b"vote")]
        resume.set()
        assert await collect(second, 1) == [(1, LARGE)]


async def test_a_peer_that_takes_no_answers_is_not_read(open_mesh, collect, monkeypatch):
    monkeypatch.setattr(outgoing, "UNSENT_BYTES_MAX", 0)
    async with open_pair(open_mesh) as (first, second):
        resume = await fill_socket(first, collect, second)
        await muxer_of(second)._write_frame(PING * 2 * READS_AT_ONCE)
        second.broadcast(2, b"vote")
        await trio.testing.wait_all_tasks_blocked()
        assert first.statistics().messages_in == 0
        resume.set()
        assert await collect(first, 1) == [(2, b"vote")]


async def test_a_peer_that_takes_nothing_from_its_socket_is_disconnected(open_mesh, monkeypatch):
    async def write_for_ever(muxer):
        while True:
            await muxer._write_frame(PING * 5_000)

    async with open_mesh(2) as (first, second):
        monkeypatch.setattr(streams, "WRITE_MS_MAX", 50)
        await stop_reading(second, first)
        muxer = muxer_of(first)
        with trio.fail_after(WAIT_S), pytest.raises(ConnectionClosedError):
            await write_for_ever(muxer)
        assert first.statistics().refused["E510"] >= 1
        await until(lambda: muxer.is_closed)


async def test_a_subscriber_that_was_too_slow_gets_gossip_again(open_mesh, mock_clock):
    resume, heard = trio.Event(), []

    async def take(message):
        heard.append(message.payload)
        await resume.wait()
        return 1

    mock_clock.rate = 1
    async with open_pair(open_mesh) as (first, second):
        second.subscribe("orders", take)
        wire, peer = first._gossip.wire, muxer_of(first).peer_id
        await until(lambda: wire.peer_topics)
        stream = wire.peers[peer]
        await first.publish("orders", b"first")
        await first.publish("orders", LARGE)
        while wire.peers.get(peer, stream) is stream:  # libp2p gives it up, and opens another
            await trio.testing.wait_all_tasks_blocked()
            mock_clock.jump(0.5)
        resume.set()
        await first.publish("orders", b"later")
        await until(lambda: b"later" in heard)
