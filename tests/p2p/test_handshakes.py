"""Whoever says nothing does not keep others out."""

from contextlib import ExitStack, asynccontextmanager, suppress
from dataclasses import replace

import pytest
import trio
from libp2p.exceptions import BaseLibp2pError
from libp2p.io.exceptions import ConnectionClosedError

from outcry.p2p import Limits, _budget, open_network
from outcry.p2p._places import Places
from outcry.p2p.faults import HandshakesExceeded
from outcry.p2p.transport import handshakes
from outcry.p2p.transport.handshakes import Shares
from outcry.p2p.transport.tcp import ReadAheadStream
from tests.waiting import until

PING = "/ipfs/ping/1.0.0"


def port_of(network):
    return int(network.address.split("/")[4])


@asynccontextmanager
async def silent(network, count, source="127.0.0.1"):
    """Connections that never say a word."""
    async with trio.open_nursery() as nursery:
        streams = []
        for _ in range(count):
            address = ("127.0.0.1", port_of(network))
            streams.append(await trio.open_tcp_stream(*address, local_address=source))
        yield streams
        for stream in streams:
            await stream.aclose()
        nursery.cancel_scope.cancel()


def refused(network):
    return network.statistics().refused.get("E513", 0)


def test_the_oldest_of_the_fullest_address_gives_way():
    places, ended = Places(3), []
    with ExitStack() as stack:
        for name in ("a1", "a2", "b1"):
            stack.enter_context(places.hold(name[0], lambda name=name: ended.append(name)))
        assert ended == []
        with places.hold("c", lambda: ended.append("c1")):
            assert ended == ["a1"]
        with places.hold("b", lambda: ended.append("b2"), units=2):
            assert ended == ["a1", "b1"]
        assert places.taken == 1
    assert (places.taken, places.cut) == (0, 2)


def test_who_asks_for_more_than_there_is_gets_nothing():
    places, ended = Places(3), []
    with places.hold("a", lambda: ended.append("a")), places.hold("b", ended.clear, units=4):
        assert places.taken == 1
    assert places.taken == 0


async def test_each_address_has_a_share_that_others_cannot_use_up():
    shares = Shares(own_per_second=1, all_per_second=5)
    for _ in range(2 + 10):  # a burst of two seconds
        shares.take("203.0.113.1")
    with pytest.raises(HandshakesExceeded):
        shares.take("203.0.113.1")
    shares.take("203.0.113.2")


async def test_a_connection_that_is_over_is_read_once_more_and_not_a_hundred_times():
    """That is what libp2p does as long as nothing comes, and nothing fails."""
    here, there = trio.socket.socketpair()
    there.close()
    stream = ReadAheadStream(trio.SocketStream(here))
    assert await stream.read(2) == b""
    with pytest.raises(ConnectionClosedError):
        await stream.read(2)
    here.close()


@pytest.mark.parametrize("source", ["127.0.0.1", "127.0.0.2"])
async def test_newcomers_find_their_way_past_silent_connections(make_config, monkeypatch, source):
    monkeypatch.setattr(handshakes, "HANDSHAKES_MAX", 8)
    async with (
        open_network(make_config(0, validators=1)) as network,
        silent(network, 20, source),
    ):
        await until(lambda: refused(network) == 12)
        known = make_config(1, validators=1, bootstrap=[network.address])
        async with open_network(known) as newcomer:
            await until(lambda: newcomer.statistics().peers_connected == 1)


async def test_a_silent_connection_ends_with_the_handshakes_deadline(make_config, monkeypatch):
    monkeypatch.setattr("outcry.p2p.transport.host.ARRIVAL_S_MAX", 0.2)
    async with open_network(make_config(0, validators=1)) as network, silent(network, 1) as streams:
        with trio.fail_after(60):
            while await streams[0].receive_some(1_000):
                pass


async def test_an_address_that_wants_too_many_handshakes_is_turned_away(make_config, monkeypatch):
    monkeypatch.setattr(handshakes, "ARRIVALS_PER_SECOND", 1)
    async with open_network(make_config(0, validators=1)) as network, silent(network, 30):
        await until(lambda: refused(network) > 10)


async def test_pings_are_answered_on_two_streams_of_a_peer(make_config, stock_host, make_seed):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        target = next(iter(peer.get_network().connections))
        streams = [await peer.new_stream(target, [PING]) for _ in range(2)]
        for stream in streams:
            await stream.write(b"p" * 32)
            with trio.fail_after(60):
                assert await stream.read(32) == b"p" * 32
        with suppress(BaseLibp2pError):
            await peer.new_stream(target, [PING])
        await until(lambda: network.statistics().refused == {"E505": 1})


@pytest.mark.long
async def test_whoever_takes_no_answer_to_its_pings_is_disconnected(
    make_config, stock_host, make_seed, monkeypatch
):
    monkeypatch.setattr("outcry.p2p.transport.streams.WRITE_MS_MAX", 200)
    monkeypatch.setattr("outcry.p2p.transport.ping.PINGS_PER_SECOND", 1e6)
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        target = next(iter(peer.get_network().connections))
        stream = await peer.new_stream(target, [PING])
        async with trio.open_nursery() as nursery:

            async def ping():
                with suppress(BaseLibp2pError):
                    while True:
                        await stream.write(bytes(32_768))

            nursery.start_soon(ping)
            await until(lambda: network.statistics().refused.get("E510") == 1)
            await until(lambda: network.statistics().peers_connected == 0)
            nursery.cancel_scope.cancel()


async def test_answers_that_a_stranger_does_not_take_leave_room_for_others(
    make_config, stock_host, make_seed, monkeypatch
):
    monkeypatch.setattr(_budget, "HELD_BYTES_MAX", 3_000_000)

    async def answer(_peer, _request):
        return bytes(1_000_000)

    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as slow,
    ):
        network.serve(
            "large/1", answer, request_bytes_max=9, response_bytes_max=1_000_000, per_second=99
        )
        target = next(iter(slow.get_network().connections))
        for _ in range(3):
            stream = await slow.new_stream(target, ["/outcry/6e657421/large/1"])
            await stream.write(bytes(4))
        await until(lambda: network._requests._budget.held.taken > 2_000_000)
        known = make_config(1, validators=1, bootstrap=[network.address])
        async with open_network(known) as other:
            await until(lambda: other.statistics().peers_connected == 1)
            asked = network.peer_id, "large/1", b""
            found = await other.request(*asked, deadline_ms=60_000, response_bytes_max=1_000_000)
            assert len(found) == 1_000_000
        assert network._requests._budget.held.cut >= 1


async def test_a_validator_behind_its_gateways_lets_in_nobody_else(make_config):
    """It dials them, and the other validators."""
    hidden = make_config(0, validators=2, limits=Limits(strangers_max=0))
    async with open_network(make_config(7, validators=2)) as gateway:
        named = replace(hidden, bootstrap=[gateway.address])
        async with open_network(named) as network:
            await until(lambda: gateway.statistics().peers_connected == 1)
            stranger = make_config(9, validators=2, bootstrap=[network.address])
            validator = make_config(1, validators=2, bootstrap=[network.address])
            async with open_network(stranger) as other, open_network(validator):
                await until(lambda: network.statistics().refused.get("E508", 0) >= 1)
                await until(lambda: network.statistics().validators_linked == 1)
                await until(lambda: not network._peers.get(other.peer_id).connected)
                assert network._peers.get(gateway.peer_id).connected
                assert {each.address for each in gateway.peers()} == {""}, "it tells nobody where"
