"""The benchmark of floods, in a small size."""

import pytest

from benchmarks.flood.envelopes import HIDDEN
from benchmarks.flood.network import Flood, measure
from benchmarks.flood.plain import SHAPES, overhead_rows, whole_order_row
from outcry.devnet.load import LoadPlan
from outcry.primitives import codec
from outcry.primitives.sealing import PADDED_BYTES
from outcry.primitives.sealing.sealed import _pad
from tests.devnet.conftest import outcry_clusters  # noqa: F401


def test_the_sealed_flood_fills_the_shortest_seal():
    lengths = [len(_pad(codec.encode(actions))) for actions in (HIDDEN, HIDDEN + HIDDEN[:1])]
    assert lengths == list(PADDED_BYTES[:2])


@pytest.mark.long
def test_plain_orders_are_executed_whole_with_and_without_the_meter():
    rows = [*overhead_rows(1), whole_order_row(1, 500)]
    assert [row.ratio > 0 for row in rows] == [True] * (len(SHAPES) + 1)


def test_the_share_of_the_meter_does_not_follow_the_speed_of_the_machine(monkeypatch):
    times = [[time * slowness for slowness in (1, 3, 2)] for time in (0.011, 0.010, 200)]
    monkeypatch.setattr("benchmarks.flood.plain.in_turns", lambda *_: times)
    assert whole_order_row().ratio == pytest.approx(1.01)


@pytest.mark.cluster
def test_validators_refuse_a_flood_and_lose_no_honest_order(outcry_clusters, monkeypatch):  # noqa: F811
    monkeypatch.setattr("benchmarks.flood.network.FLOOD_UNITS", 10**6)
    cluster = outcry_clusters(validators=4, traders=0)
    honest = LoadPlan(rate=5, seconds=15, accounts=2, sealed=True)
    outcome = measure(cluster, Flood(1, 10, honest, is_warm=False))
    assert outcome.answers["taken"] > 0
    assert outcome.answers["E117"] > 0
    assert outcome.honest.executed > 0
    assert len(outcome.small_ms) == 3
    assert outcome.honest.lost == 0
    assert not {"E117", "E118"} & outcome.honest.refused.keys()
