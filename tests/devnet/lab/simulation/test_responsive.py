"""Whole nodes sign prompt checkpoints, and agree on the penalties of absent leaders."""

import pytest

from outcry.devnet.lab.simulation.full.fleet import TRADERS
from tests.devnet.lab.simulation.test_full_node import Cluster

pytestmark = pytest.mark.long


def test_execution_asks_for_a_checkpoint_of_a_lone_envelope():
    cluster = Cluster()
    cluster.fund()
    for number in range(TRADERS, TRADERS + 3):
        cluster.trade(number, number + 1)
        cluster.run_for(400)
    history = cluster.nodes[0].history()
    heights = [height for height, batch in enumerate(history.batches, 1) if batch]
    covering = [min(at for at in history.checkpoints if at >= height) for height in heights]
    assert any(height % 10 for height in covering)
    assert all(at - height <= 3 for at, height in zip(covering, heights, strict=True))


def test_an_absent_leader_is_kept_out_also_by_a_node_that_restarts():
    cluster = Cluster(5, staking=True, epoch_ms=1_000)
    first, restarted, *_, absent = cluster.nodes
    cluster.run_until(lambda: first.replica.committee.set.since > 1)
    absent.stop()
    cluster.run_until(lambda: first.replica.statistics().passed_over == (absent.index,))
    restarted.stop()
    cluster.restart(restarted)

    def rounds_left(node):
        tip, witness = node.replica._state.tree.tip, node._execution.participation._witness.record()
        ends = tip.standing[absent.index].until, witness.standing[absent.index].until
        return {ends[0] - tip.round, ends[1] - witness.round}

    before, height = rounds_left(first), first.height
    cluster.run_until(lambda: restarted.height > height + 8)
    assert rounds_left(restarted) == rounds_left(first) == before
    assert len(before) == 1
    cluster.assert_equal()
