"""Where a devnet, or a node in a test, refuses to open a proven market."""

import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import ProvenUnavailable
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.proven.starting import CHAIN_AHEAD_S_MAX, prepare_market
from outcry.testing import local_node
from outcry.testing._node import LocalNodeMisused


@pytest.mark.long
def test_a_chain_whose_clock_is_far_ahead_gets_no_proven_market(tmp_path):
    with local_node(tmp_path, vault=True) as node, DevChain(node.evm) as chain:
        chain.keep_ahead(2 * CHAIN_AHEAD_S_MAX)
        with pytest.raises(ProvenUnavailable, match="minutes ahead"):
            prepare_market(cluster := Cluster(tmp_path), print)
        assert not cluster.layout.proven.exists()
        with pytest.raises(LocalNodeMisused, match="proven=True"):
            node.wait_for_proofs()


def test_a_node_refuses_a_proven_option_that_is_no_boolean():
    with pytest.raises(LocalNodeMisused, match="proven"), local_node(proven="yes"):
        pass
