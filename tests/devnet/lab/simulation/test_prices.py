"""Prices get from validators' links through committed blocks into every exchange."""

import pytest

from outcry.consensus import Priced
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport
from tests.devnet.lab.simulation.test_full_node import Cluster

EPOCH_MS = 400
BTC = 1


def report(cluster, ticks_by_index, ms):
    for _ in range(ms // 100):
        for index, ticks in ticks_by_index.items():
            wire = codec.encode(PriceReport([Price(BTC, ticks, 0, 3)]))
            cluster.nodes[index].post(Priced(wire, cluster.now + 1_000))
        cluster.run_for(100)


@pytest.mark.long
def test_reports_make_the_same_index_everywhere_also_after_a_restart():
    cluster = Cluster(5, epoch_ms=EPOCH_MS, staking=True)
    cluster.run_until(lambda: min(cluster.heights()) > 0)
    said = {0: 600_000, 1: 600_010, 2: 600_020, 3: 600_000_000}
    report(cluster, said, ms=1_600)
    cluster.nodes[0].stop()
    cluster.restart(cluster.nodes[0])
    for node in cluster.nodes:
        perpetuals = node.exchange.perpetuals
        assert {view.place: view.ticks for view in perpetuals.price_reports(BTC)} == said
        assert perpetuals.market(BTC).index in (600_010, 600_020)
    cluster.assert_equal()
