"""The benchmarks of proven states, with pieces of one slot."""

import pytest


@pytest.mark.long
def test_every_row_has_a_figure_and_a_reference():
    from benchmarks.states.proving import measure

    rows = measure(size=1, runs=1)
    assert [row.ratio > 0 for row in rows] == [True] * 6


@pytest.mark.cluster
def test_every_row_of_proven_markets_has_a_figure_and_a_reference():
    from benchmarks.states.validators import Sizes, measure

    rows = measure(Sizes(piece=1, orders=2, trades=1))
    assert [row.ratio > 0 for row in rows] == [True] * 6


@pytest.mark.long
@pytest.mark.process
def test_every_row_of_starts_has_a_figure():
    from benchmarks.states.starting import Sizes, measure

    rows = measure(Sizes(slots=5_000, accounts=4, recent=10, starts=1))
    assert [row.ours > 0 for row in rows] == [True] * 7


@pytest.mark.long
def test_finality_holds_up_no_trade(monkeypatch):
    from benchmarks.states import finality

    monkeypatch.setattr(finality, "PROVED_SLOTS_MAX", 2_000)
    sizes = finality.Sizes(offers=(1,), epochs=3, accounts=20, block_slots=20, backlog_slots=200)
    rate, backlog, *_ = finality.measure(sizes)
    assert rate.ours == 1
    assert backlog.ours > 2_000
