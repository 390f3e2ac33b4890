"""Whole nodes with a day limit changes of the set by days, and keep the limits in snapshots."""

import pytest

from outcry.exchange.types.genesis import VALIDATOR_DAY_MS_MAX
from outcry.node.execution.state import State, read_state, write_state
from tests.devnet.lab.simulation.test_full_node import Cluster

pytestmark = pytest.mark.long

EPOCH_MS = 1_400  # a shorter one has too few blocks to jail anybody


def test_a_stopped_validator_is_jailed_without_a_slash():
    cluster = Cluster(4, epoch_ms=EPOCH_MS, staking=True, day_ms=VALIDATOR_DAY_MS_MAX)
    node = cluster.nodes[0]
    participation, upgrades = node._execution.participation, node._execution.upgrades
    cluster.run_until(lambda: participation.reports)
    cluster.nodes[3].stop()
    cluster.run_until(lambda: participation.reports[-1].judgement.verdicts)
    (verdict,) = participation.reports[-1].judgement.verdicts
    assert (verdict.reason, verdict.slash_ppm) == ("idle", 0)

    record = participation.pace.record()
    assert len(record.jailed) == 1
    assert 0 <= record.time_ms - record.confirmed_ms < EPOCH_MS
    snapshot = write_state(State(node._execution.exchange, participation, upgrades))
    assert read_state(snapshot, node._genesis.network).participation.pace.record() == record
