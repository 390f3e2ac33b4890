"""The address that a validator registers when nobody names one."""

import pytest

from outcry.node.config import P2pSection
from outcry.node.validators.registration import dialled
from outcry.p2p import peer_id_of_seed

PEER = peer_id_of_seed(bytes(32))


@pytest.mark.parametrize(
    ("section", "expected"),
    [
        (P2pSection("203.0.113.7:4001"), f"/ip4/203.0.113.7/tcp/4001/p2p/{PEER}"),
        (P2pSection("0.0.0.0:4001"), ""),
        (P2pSection("10.0.0.5:4001", strangers=0), ""),
    ],
    ids=["one address", "all addresses", "behind gateways"],
)
def test_it_is_where_the_node_listens_if_others_get_in_there(section, expected):
    assert dialled(section, PEER, "") == expected
