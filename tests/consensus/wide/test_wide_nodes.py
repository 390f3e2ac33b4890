"""Whole nodes elect a set with more than 32 voters, and restart in it."""

import pytest

from tests.devnet.lab.simulation.test_full_node import Cluster

VOTERS = 34


@pytest.mark.long
def test_whole_nodes_agree_on_a_set_of_more_than_32_voters():
    cluster = Cluster(VOTERS, staking=True, epoch_ms=400)
    first, *_, last = cluster.nodes
    cluster.run_until(lambda: first.replica.committee.set.since > 1, ms=3_000)
    last.stop()
    cluster.restart(last)
    height = first.height
    cluster.run_until(lambda: last.height > height)
    assert len(last.replica.committee.members) == VOTERS
    cluster.assert_equal()
