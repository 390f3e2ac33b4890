"""Two nodes that dial each other at once have two connections, and one fault can end both."""

from contextlib import asynccontextmanager

import pytest
import trio

from outcry.p2p import _frame_reader, _guard, open_network, parse_address
from outcry.p2p.frames import encode_frame
from outcry.p2p.transport import streams
from tests.p2p.dialling import PROTOCOL, id_of, never_read
from tests.waiting import until

pytestmark = pytest.mark.usefixtures("no_stalls")


@pytest.fixture(autouse=True)
def _short_deadlines(monkeypatch):
    monkeypatch.setattr(_guard, "WATCH_TRUSTED_MS", 50)
    monkeypatch.setattr(_guard, "IDLE_MS_MAX", 800)
    monkeypatch.setattr(_frame_reader, "READ_IDLE_MS_MAX", 1_200)
    monkeypatch.setattr(streams, "WRITE_MS_MAX", 1_200)


def connections_of(network):
    return network.peers()[0].connections


async def dial(host, network):
    host.set_stream_handler(PROTOCOL, never_read)
    address = parse_address(network.address)
    await host.get_network().dial_addr(address.transport, address.peer)


def mute(host):
    """Let nothing more arrive from a host, although its socket stays open."""

    async def drop(_frame):
        await trio.lowlevel.checkpoint()

    for connection in host.get_network().get_connections():
        connection.muxed_conn._write_frame = drop


async def open_link(host, network):
    stream = await host.new_stream(id_of(network), [PROTOCOL])
    await stream.write(encode_frame([]))
    return stream


async def send_heartbeats(host, network):
    stream = await open_link(host, network)
    while True:
        await trio.sleep(0.05)
        await stream.write(encode_frame([]))


async def stall(_host, network):
    for _ in range(2):
        network.send(1, 1, bytes(4_000_000))


@pytest.fixture
def connect_twice(make_config, stock_host, make_seed):
    """Start a node whose link to validator 1 runs over the first of two connections."""

    @asynccontextmanager
    async def connect():
        async with (
            open_network(make_config(0, validators=2)) as network,
            stock_host(make_seed(1), []) as first,
            stock_host(make_seed(1), []) as second,
            trio.open_nursery() as nursery,
        ):
            await dial(first, network)
            await until(lambda: network.statistics().validators_linked == 1)
            await dial(second, network)
            await until(lambda: connections_of(network) == 2)
            yield network, first, second, nursery
            nursery.cancel_scope.cancel()

    return connect


@pytest.mark.parametrize(("fail", "code"), [(open_link, "E507"), (stall, "E510")])
@pytest.mark.parametrize("is_alive", [False, True], ids=["dead", "alive"])
@pytest.mark.long
async def test_only_a_dead_connection_is_closed_after_one_that_failed(
    connect_twice, fail, code, is_alive
):
    async with connect_twice() as (network, first, second, _nursery):
        if not is_alive:
            mute(second)

        await fail(first, network)
        await until(lambda: code in network.statistics().refused)
        await trio.sleep(1.5)

        assert connections_of(network) == (1 if is_alive else 0)


async def test_a_link_follows_a_validator_that_gave_up_the_old_connection_first(connect_twice):
    arrived = trio.Event()

    async def receive_link(_stream):
        arrived.set()
        await trio.sleep_forever()

    async with connect_twice() as (network, first, second, nursery):
        second.set_stream_handler(PROTOCOL, receive_link)
        await open_link(first, network)
        await until(lambda: network.statistics().frames_in == 1)
        mute(first)

        nursery.start_soon(send_heartbeats, second, network)

        with trio.fail_after(10):
            await arrived.wait()
        await until(lambda: connections_of(network) == 1)


async def test_idle_connections_stay_while_none_has_failed(connect_twice):
    async with connect_twice() as (network, first, _second, nursery):
        nursery.start_soon(send_heartbeats, first, network)
        await trio.sleep(1.5)

        assert connections_of(network) == 2


async def test_a_stranger_keeps_an_idle_connection_when_another_ends(
    make_config, stock_host, make_seed
):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(1), [network.address]),
    ):
        async with stock_host(make_seed(1), [network.address]):
            await until(lambda: connections_of(network) == 2)
        await trio.sleep(1.5)

        assert connections_of(network) == 1
