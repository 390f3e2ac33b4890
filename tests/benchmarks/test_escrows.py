"""The benchmark of escrows measures what it says."""

from benchmarks import escrows


def test_measured_purchases_end_and_leave_the_open_escrows_as_they_were(monkeypatch):
    monkeypatch.setattr(escrows, "OWNERS", 3)
    stocked = escrows.Stocked(3, 7)
    stocked.block_us(1)
    states = [one.state for one in stocked.shop.purchases.by_number.values()]
    assert states == ["paid"] * 7 + ["released"] * escrows.BLOCKS
    assert all(row.ratio for row in escrows.measure(5, 10, 1))
