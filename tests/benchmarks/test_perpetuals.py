"""The benchmark of price updates measures what it says."""

from benchmarks.perpetuals import NEAR_ACCOUNTS, Holders, measure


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
