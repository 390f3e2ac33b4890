"""The benchmark of price updates measures what it says."""

import pytest

from benchmarks.perpetuals import NEAR_ACCOUNTS, Holders, Voters, measure, measure_markets
from outcry.consensus.participation import Tally


def test_every_account_has_three_positions_and_nobody_is_liquidated_in_a_usual_second():
    holders = Holders(20)
    holders.usual()
    holders.exchange.audit()
    held = [len(margin.positions) for margin in holders.clearing.margins.values()]
    assert held == [3] * (20 + NEAR_ACCOUNTS)


def test_each_row_has_a_reference_from_the_same_run():
    rows = measure(20, 2)
    assert len(rows) == 4
    assert all(row.ratio == row.ours / row.peer_value for row in rows)


def test_a_hundred_markets_have_good_prices_and_count_for_the_duty():
    voters = Voters(5, 100)
    voters.duty.close()
    assert [one.state for one in voters.exchange.perpetuals.markets()] == ["good"] * 100
    assert list(voters.duty.tallies().values()) == [Tally(100, 100)] * 5


@pytest.mark.long
def test_many_markets_are_measured_beside_three():
    assert [row.peer for row in measure_markets(1)] == ["3 markets"] * 4
