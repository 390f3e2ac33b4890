"""Peers that do wrong are disconnected, and refused for a while."""

from contextlib import suppress

import pytest
import trio
import trio.testing

from outcry.p2p import _conduct, open_network, peer_id_of_seed
from outcry.p2p._conduct import REFUSED_S_MAX, REFUSED_S_MIN, BanPolicy, Terms
from outcry.p2p.addresses import host_of, parse_address, parse_peer_id
from outcry.p2p.faults import FrameMalformed, GossipRefused, OutboxFull, StrangerStream
from outcry.p2p.peers import FAULTS_MAX, PeerTable
from tests.waiting import until

VALIDATOR = peer_id_of_seed(bytes(32))


@pytest.fixture
def table():
    return PeerTable({VALIDATOR: 0})


def stranger(table, number, host="203.0.113.1"):
    peer = table.of(parse_peer_id(peer_id_of_seed(bytes([number]) * 32)))
    peer.host = host
    return peer


def blame(peer, faults=FAULTS_MAX + 1):
    for _ in range(faults):
        peer.refuse(GossipRefused())


def test_a_term_doubles_each_time_until_its_name_was_good_for_long():
    terms = Terms()
    assert [terms.begin("a", 0) for _ in range(3)] == [
        REFUSED_S_MIN,
        2 * REFUSED_S_MIN,
        4 * REFUSED_S_MIN,
    ]
    assert [terms.begin("a", 0) for _ in range(20)][-1] == REFUSED_S_MAX
    assert terms.is_running("a", REFUSED_S_MAX - 1)
    assert not terms.is_running("a", REFUSED_S_MAX)
    assert not terms.is_running("b", 0)
    assert terms.begin("a", 2 * REFUSED_S_MAX + 1) == REFUSED_S_MIN


def test_terms_are_bounded(monkeypatch):
    monkeypatch.setattr(_conduct, "TERMS_ITEMS_MAX", 2)
    terms = Terms()
    for name in "abc":
        terms.begin(name, 0)
    assert [terms.is_running(name, 1) for name in "abc"] == [False, True, True]


async def test_some_faults_are_forgiven_and_more_are_not(table, mock_clock):
    conduct, peer = BanPolicy(table), stranger(table, 1)
    blame(peer, FAULTS_MAX)
    assert conduct.judge(peer, 0) is None
    blame(peer, 1)
    fault = conduct.judge(peer, 0)
    assert fault.code == "E512"
    assert conduct.is_refused(peer)
    mock_clock.jump(REFUSED_S_MIN)
    assert not conduct.is_refused(peer)


async def test_what_slow_machines_and_changing_sets_cause_is_held_against_nobody(table):
    conduct, peer = BanPolicy(table), stranger(table, 1)
    for _ in range(100):
        peer.refuse(StrangerStream())
        peer.refuse(OutboxFull(1, 1))
    assert conduct.judge(peer, 0) is None


async def test_validators_and_peers_that_the_operator_named_are_never_refused(table):
    conduct, named = BanPolicy(table), stranger(table, 1)
    named.named = True
    for peer in (table.get(VALIDATOR), named):
        for _ in range(100):
            peer.refuse(FrameMalformed("nonsense"))
        assert conduct.judge(peer, 0) is None
        assert not conduct.is_refused(peer)


async def test_an_address_with_one_wrongdoer_after_the_other_is_refused_itself(table, mock_clock):
    conduct = BanPolicy(table)
    for number in range(1, _conduct.HOST_PEERS_MAX + 2):
        assert not conduct.is_host_refused("203.0.113.1")
        peer = stranger(table, number)
        blame(peer)
        assert conduct.judge(peer, 0) is not None
    assert conduct.is_host_refused("203.0.113.1")
    assert not conduct.is_host_refused("203.0.113.2")
    mock_clock.jump(REFUSED_S_MAX)
    assert not conduct.is_host_refused("203.0.113.1")


async def test_an_address_that_a_validator_has_too_stays_open_and_less_is_forgiven_there(table):
    conduct = BanPolicy(table)
    table.get(VALIDATOR).addresses.append(
        parse_address(f"/ip4/203.0.113.1/tcp/4001/p2p/{VALIDATOR}")
    )
    for number in range(1, 20):
        peer = stranger(table, number)
        blame(peer)
        conduct.judge(peer, 0)
    assert not conduct.is_host_refused("203.0.113.1")
    peer = stranger(table, 30)
    blame(peer, 1)
    assert conduct.judge(peer, 0) is not None


def test_an_address_is_what_a_subscriber_has():
    assert host_of("203.0.113.9") == host_of("::ffff:203.0.113.9") == "203.0.113.9"
    assert host_of("2001:db8::1") == host_of("2001:db8::ffff:1:2") == "2001:db8::"
    assert host_of("2001:db8:0:1::1") != host_of("2001:db8::1")
    assert host_of("fe80::1%eth0") == "fe80::"
    assert host_of("node.example") == "node.example"


def test_strangers_of_the_fullest_address_give_way(table):
    here = [stranger(table, number, "203.0.113.1") for number in range(1, 4)]
    other = stranger(table, 9, "203.0.113.2")
    for since_ms, peer in enumerate((*here, other), 1):
        peer.set_connections(1)
        peer.since_ms = since_ms
    assert table.surplus(4) is None
    assert table.surplus(3) is here[-1]
    here[0].named = True
    assert table.surplus(3) is None


def connected(network):
    return {peer.peer_id for peer in network.peers() if peer.connected}


async def test_a_peer_that_goes_on_with_wrong_payloads_is_shut_out(open_star, monkeypatch):
    monkeypatch.setattr("outcry.p2p._guard.WATCH_TRUSTED_MS", 3_600_000)  # strangers end this wait

    async def take(_message):
        raise GossipRefused

    async with open_star(take) as (middle, first, second, _):
        for number in range(FAULTS_MAX + 1):
            await first.publish("chat/BTC", b"%d" % number)
        await until(lambda: middle.statistics().refused.get("E512") == 1)
        await until(lambda: middle.statistics().peers_connected == 1)
        dials = first.statistics().dials
        await until(lambda: first.statistics().dials > dials)  # it is there for a moment each time
        await until(lambda: connected(middle) == {second.peer_id})


async def test_a_peer_that_does_not_read_is_shut_out_like_any_other(
    make_config, stock_host, make_seed
):
    """A goodbye that waits for it would keep the guard from everybody else."""
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as deaf,
    ):
        (theirs,) = deaf.get_network().get_connections()
        await until(lambda: network.statistics().peers_connected == 1)
        (ours,) = network._swarm.get_connections()

        async def never(_size=None):
            await trio.sleep_forever()

        theirs.muxed_conn.secured_conn.read = never  # after what it reads now
        async with trio.open_nursery() as nursery:

            async def talk():
                with suppress(Exception):
                    while True:
                        await ours.muxed_conn._write_frame(bytes(60_000))

            nursery.start_soon(talk)
            await trio.testing.wait_all_tasks_blocked()  # the socket's buffers are full
            for _ in range(FAULTS_MAX + 1):
                network._peers.of(deaf.get_id()).refuse(GossipRefused())
            await until(lambda: network.statistics().peers_connected == 0)
            nursery.cancel_scope.cancel()
