"""Nodes find each other from one address, and again after addresses and keys have changed."""

import socket
from types import SimpleNamespace

import pytest
import trio

from outcry.devnet.processes import reserve_port
from outcry.p2p import Network, PeerUnreachable, RequestRefused
from outcry.p2p.addresses import parse_peer_id, parse_transport
from outcry.p2p.discovery import gossip, targets, visits
from outcry.p2p.discovery.records import RelayAddress
from outcry.primitives import codec
from tests.p2p.discovery.test_book import HERE, record
from tests.p2p.topology import open_topology, peer_id, until_linked, view
from tests.waiting import WAIT_S, until

pytestmark = pytest.mark.usefixtures("discovery")


async def push(sender, receiver, *records):
    await sender.connect(receiver.address)
    data = codec.encode(gossip.BookMessage("", list(records)))
    limits = {"deadline_ms": 1_000 * WAIT_S, "response_bytes_max": gossip.BOOK_BYTES_MAX}
    await sender.request(receiver.peer_id, gossip.PROTOCOL, data, **limits)


async def test_one_gateway_is_enough_to_find_all_validators():
    async with open_topology(validators=3) as nodes:
        gateway = await nodes.start(9, relay=False)
        found = [await nodes.start(n, gateway, reachable=True, relay=False) for n in range(3)]
        await until_linked(*found)
        assert [each.announced for each in found] == [[each.address] for each in found]


@pytest.mark.long
async def test_a_validator_is_found_at_its_new_address():
    async with open_topology(validators=2) as nodes:
        gateway = await nodes.start(9, relay=False)
        home, server = await nodes.start(0, gateway), await nodes.start(1, gateway, reachable=True)
        await until_linked(home, server)
        await nodes.stop(server)
        moved = await nodes.start(1, gateway, reachable=True, listen_host="127.0.0.2")
        await until_linked(home, moved)
        assert [str(each) for each in view(home, moved).addresses] == [moved.address]


@pytest.mark.parametrize("suffix", ["", f"/p2p/{peer_id(1)}"])
async def test_a_bootstrap_address_leads_to_the_peer_that_is_there_now_without_trust(suffix):
    async with open_topology(validators=2) as nodes:
        rotated = await nodes.start(7)
        newcomer = await nodes.start(0, bootstrap=[f"/ip4/127.0.0.1/tcp/{rotated.port}{suffix}"])
        await until(lambda: view(newcomer, rotated).connected)
        assert not view(newcomer, rotated).is_trusted
        assert [each.peer_id for each in newcomer.peers() if each.address] == [rotated.peer_id]


async def test_a_node_stops_dialling_its_own_address_under_its_former_key():
    async with open_topology(validators=1) as nodes:
        node = await nodes.start(0)
        with pytest.raises(PeerUnreachable):
            await node.connect(f"/ip4/127.0.0.1/tcp/{node.port}/p2p/{peer_id(5)}")
        assert not any(each.address or each.connected for each in node.peers())


@pytest.mark.long
async def test_a_restarted_node_needs_no_bootstrap_address(tmp_path):
    async with open_topology(validators=2) as nodes:
        server, path = await nodes.start(1, reachable=True), tmp_path / "book"
        home = await nodes.start(0, server, address_book=path)
        await until(path.exists)
        await nodes.stop(home)
        home = await nodes.start(0, address_book=path)
        await until(lambda: view(home, server).linked)


@pytest.mark.parametrize("host", ["ip4/127.0.0.1", "dns4/localhost", "dns/2130706433"])
async def test_no_record_or_registration_makes_a_node_dial_loopback(host):
    with socket.create_server(("127.0.0.1", 0)) as service:
        service.setblocking(False)
        transport = f"/{host}/tcp/{service.getsockname()[1]}"
        async with open_topology(validators=3) as nodes:
            node, sender = [await nodes.start(n, private_networks=[]) for n in (0, 9)]
            relays = (RelayAddress(peer_id(8), transport),)
            await push(sender, node, record(1, 1, transport, relays=relays))
            node.learn(f"{transport}/p2p/{peer_id(2)}")
            await until(lambda: sum("E546" in each.dial_error for each in node.peers()) == 3)
            assert node.statistics().dials == 0
        with pytest.raises(BlockingIOError):
            service.accept()


async def test_a_peer_that_keeps_sending_forged_records_is_shut_out():
    async with open_topology(validators=2) as nodes:
        node, forger = await nodes.start(0), await nodes.start(9)
        with trio.fail_after(WAIT_S):
            while "E512" not in node.statistics().refused:
                with pytest.raises((RequestRefused, PeerUnreachable)):
                    await push(forger, node, record(1, 1, HERE, signer=9))
                await trio.sleep(0.05)
        assert node.statistics().refused["E544"]
        assert not any(each.address for each in node.peers())


@pytest.mark.long
async def test_the_only_reachable_validator_is_found_again_after_a_key_rotation():
    async with open_topology(validators=3) as nodes:
        gateway, port = await nodes.start(9), reserve_port()
        server = await nodes.start(0, gateway, reachable=True, listen_port=port)
        homes = [await nodes.start(number, gateway) for number in (1, 2)]
        await until(lambda: all(view(each, server).is_direct for each in homes))
        await until(lambda: all(len(each._book.others()) == 2 for each in homes))
        for each in (gateway, server):
            await nodes.stop(each)
        following = {peer_id(number): number for number in (1, 2, 7)}
        for each in homes:
            each.set_validators(following)
        rotated = await nodes.start(7, listen_port=port)
        rotated.set_validators(following)
        await until_linked(rotated, *homes)


async def test_an_address_does_not_pass_from_peer_to_peer_without_a_pause(make_config, mock_clock):
    def owner_after(number):
        node._dialler.on_other_peer(parse_transport(HERE), parse_peer_id(peer_id(number)))
        return [each.peer_id for each in node.peers() if each.address]

    node = Network(make_config(0, validators=2))
    node.learn(f"{HERE}/p2p/{peer_id(1)}")
    assert owner_after(5) == owner_after(6) == [peer_id(5)]
    mock_clock.jump(targets.PASS_INTERVAL_S)
    assert owner_after(6) == [peer_id(6)]


async def test_a_book_with_two_records_of_one_peer_is_refused():
    async with open_topology(validators=2) as nodes:
        node, sender = await nodes.start(0), await nodes.start(9)
        with pytest.raises(RequestRefused, match="two records"):
            await push(sender, node, record(1, 1), record(1, 2))


async def test_an_announced_address_comes_before_the_public_one_that_it_has_replaced(make_config):
    node = Network(make_config(0, validators=2))  # it does not run, so it dials nothing
    old, new = (f"/ip4/192.88.99.{number}/tcp/1" for number in (1, 2))
    node._book.add(record(1, 1, new), 0)
    for transport in (old, HERE):
        peer = node._targets.configure(f"{transport}/p2p/{peer_id(1)}")
    assert [str(each.transport) for each in peer.addresses] == [HERE, new, old]


async def test_a_visited_peer_is_connected_until_the_visit_ends(monkeypatch):
    ended = trio.Event()
    monkeypatch.setattr(visits, "trio", SimpleNamespace(sleep=lambda _: ended.wait()))
    async with open_topology(validators=1) as nodes:
        guest, keeper = await nodes.start(8), await nodes.start(9)
        guest.visit(keeper.peer_id, keeper.address)
        await until(lambda: view(guest, keeper).connected and view(keeper, guest).connected)
        ended.set()
        await until(lambda: not view(guest, keeper).connected)
