"""Which peers a node dials, and until when."""

import pytest

from outcry.p2p import Network, open_network, peer_id_of_seed
from outcry.p2p.discovery import targets
from outcry.p2p.faults import AddressesExceeded, AddressMalformed
from tests.p2p.test_changing_sets import enforce, links_are_those_of
from tests.p2p.topology import LOOPBACK, peer_id
from tests.waiting import until


async def test_a_learned_address_is_dialled_without_waiting_and_forgotten_with_the_set(make_config):
    """Each pair of keys that a validator replaced used to be dialled for ever."""
    async with (
        open_network(make_config(0, validators=1, private_networks=LOOPBACK)) as first,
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


@pytest.mark.long
async def test_validators_that_rotate_their_keys_do_not_fill_the_table(make_config):
    network = Network(make_config(0, validators=1))  # it does not run, so it dials nothing
    for number in range(2 * targets.DIALLED_PEERS_MAX):
        name = peer_id_of_seed(number.to_bytes(32, "big"))
        network.set_validators({name: 0})
        network.learn(f"/ip4/127.0.0.1/tcp/4001/p2p/{name}")
    assert [peer.peer_id for peer in network.peers()] == [name]


async def test_a_malformed_address_is_refused(make_config):
    with pytest.raises(AddressMalformed):
        Network(make_config(0, validators=1)).learn("elsewhere")


async def test_configured_addresses_are_bounded_per_peer_and_over_all(make_config, monkeypatch):
    monkeypatch.setattr(targets, "DIALLED_PEERS_MAX", 2)
    configure = Network(make_config(0, validators=1))._targets.configure
    for port in range(targets.ADDRESSES_PER_PEER_MAX):
        configure(f"/ip4/127.0.0.1/tcp/{port}/p2p/{peer_id(1)}")
    with pytest.raises(AddressesExceeded):
        configure(f"/ip4/127.0.0.1/tcp/9/p2p/{peer_id(1)}")
    configure(f"/ip4/127.0.0.1/tcp/1/p2p/{peer_id(2)}")
    with pytest.raises(AddressesExceeded):
        configure(f"/ip4/127.0.0.1/tcp/1/p2p/{peer_id(3)}")
