"""Which peers a node dials, and until when."""

import pytest

from outcry.p2p import open_network, parse_address, peer_id_of_seed, peers
from outcry.p2p.faults import AddressesExceeded, AddressMalformed
from tests.p2p.test_changing_sets import enforce, links_are_those_of
from tests.waiting import until


async def test_a_learned_address_is_dialled_without_waiting_and_forgotten_with_the_set(make_config):
    """Each pair of keys that a validator replaced used to be dialled for ever."""
    async with (
        open_network(make_config(0, validators=1)) as first,
        open_network(make_config(1, validators=1)) as second,
    ):
        networks = [first, second]
        first.learn(second.address)
        first.learn(second.address)
        first.learn(first.address)
        assert first.statistics().peers_connected == 0
        enforce(networks, {0: 0, 1: 1})
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))
        enforce(networks, {0: 0})
        assert first.statistics().peers_connected == 1, "a connection that stands is left alone"
        former = first._peers.get(second.peer_id)
        await first.disconnect(second.peer_id)
        await until(lambda: not former.sought)
        assert (first.statistics().dials, first.statistics().peers_connected) == (1, 0)
        first.learn(second.address)
        await until(lambda: first.statistics().peers_connected == 1)


async def test_who_was_named_for_good_is_dialled_whatever_the_set_says(make_config):
    async with (
        open_network(make_config(0, validators=2)) as first,
        open_network(make_config(1, validators=2, bootstrap=[first.address])) as second,
    ):
        await until(lambda: second.statistics().peers_connected == 1)
        enforce([first, second], {1: 1})
        await second.disconnect(first.peer_id)
        await until(lambda: second.statistics().dials >= 2)
        await until(lambda: second.statistics().peers_connected == 1)


def test_validators_that_rotate_their_keys_do_not_fill_the_table():
    table = peers.PeerTable({})
    for number in range(2 * peers.DIALLED_PEERS_MAX):
        name = peer_id_of_seed(number.to_bytes(32, "big"))
        table.set_validators({name: 0})
        table.add_address(parse_address(f"/ip4/127.0.0.1/tcp/4001/p2p/{name}"))
    assert sum(bool(peer.addresses) for peer in table) == 1


async def test_addresses_that_cannot_be_learned_are_refused(make_config, monkeypatch):
    monkeypatch.setattr(peers, "DIALLED_PEERS_MAX", 0)
    async with open_network(make_config(0, validators=1)) as network:
        with pytest.raises(AddressMalformed):
            network.learn("elsewhere")
        with pytest.raises(AddressesExceeded):
            network.learn(f"/ip4/127.0.0.1/tcp/1/p2p/{peer_id_of_seed(bytes(32))}")
