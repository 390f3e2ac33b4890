"""The benchmark of floods, in a small size."""

import pytest

from benchmarks.flood.envelopes import HIDDEN
from benchmarks.flood.network import Flood, measure
from benchmarks.flood.plain import SHAPES, plain_rows
from outcry.devnet.load import LoadPlan
from outcry.primitives import codec
from outcry.primitives.sealing import PADDED_BYTES
from outcry.primitives.sealing.sealed import _pad
from tests.devnet.conftest import outcry_clusters  # noqa: F401


def test_the_sealed_flood_fills_the_shortest_seal():
    lengths = [len(_pad(codec.encode(actions))) for actions in (HIDDEN, HIDDEN + HIDDEN[:1])]
    assert lengths == list(PADDED_BYTES[:2])


@pytest.mark.long
def test_plain_orders_are_executed_whole():
    assert [row.ours > 0 for row in plain_rows(1)] == [True] * len(SHAPES)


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
