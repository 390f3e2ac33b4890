"""Whole nodes on a public chain apply the limits of version 8, and keep them in snapshots."""

import pytest

from outcry.node.execution.state import State, read_state, write_state
from outcry.node.upgrade.versions import KNOWN
from tests.devnet.lab.simulation.test_full_node import Cluster

pytestmark = pytest.mark.long

EPOCH_MS = 1_400  # a shorter one has too few blocks to jail anybody
STEPS_MAX = 600


def test_from_version_8_on_a_stopped_validator_is_jailed_without_a_slash():
    cluster = Cluster(4, epoch_ms=EPOCH_MS, staking=True, known=KNOWN, version=7)
    node = cluster.nodes[0]
    participation, upgrades = node._execution.participation, node._execution.upgrades

    def run_until(condition):
        for _ in range(STEPS_MAX):
            cluster.run_for(100)
            assert (participation.pace is not None) == (upgrades.version >= 8)
            if condition():
                return
        pytest.fail(f"still waiting in epoch {participation.epoch}, version {upgrades.version}")

    run_until(lambda: upgrades.version >= 8)
    cluster.nodes[3].stop()
    run_until(lambda: participation.reports[-1].judgement.verdicts)
    (verdict,) = participation.reports[-1].judgement.verdicts
    assert (verdict.reason, verdict.slash_ppm) == ("idle", 0)

    record = participation.pace.record()
    assert len(record.jailed) == 1
    assert 0 <= record.time_ms - record.confirmed_ms < EPOCH_MS
    snapshot = write_state(State(node._execution.exchange, participation, upgrades))
    assert read_state(snapshot, node._genesis.network).participation.pace.record() == record
