"""The connections that a follower keeps, and those for which a parent makes room."""

from libp2p.peer.id import ID

from outcry.p2p import open_network, peer_id_of_seed
from outcry.p2p.peers import PeerTable
from tests.waiting import until


async def test_an_exclusive_follower_leaves_a_validator_and_dials_it_again_later(open_mesh):
    async with open_mesh(2, validators=1) as (voter, follower):
        follower.follow({}, is_exclusive=True)
        await until(lambda: not (follower.peers() or voter.statistics().peers_connected))
        follower.follow({}, is_exclusive=False)
        await until(lambda: voter.statistics().peers_connected)
        assert [peer.peer_id for peer in follower.peers()] == [voter.peer_id]


async def test_a_malformed_address_or_that_of_another_peer_is_not_followed(make_config, make_seed):
    first, second = (peer_id_of_seed(make_seed(at)) for at in (1, 2))
    async with open_network(make_config(0, validators=1)) as network:
        foreign = network.address.replace(network.peer_id, first)
        network.follow({first: "nonsense", second: foreign}, is_exclusive=False)
        assert network.peers() == []


def test_an_expected_peer_displaces_an_older_stranger(make_seed):
    table = PeerTable({})
    old, new = (table.of(ID.from_string(peer_id_of_seed(make_seed(at)))) for at in (1, 2))
    old.connections = new.connections = new.since_ms = 1
    assert table.surplus(1) is new
    table.is_expected = lambda peer: peer == new.text
    assert table.surplus(1) is old
