"""What is kept of an account by the day: balances as it began, and what came and left."""

from dataclasses import replace

from outcry.storage import DAY_MS, FlowRow, OpeningBalanceRow
from tests.postgresql import on_both


@on_both
def test_flows_of_a_day_add_up_and_remember_their_peak(index, record_of):
    account, largest = b"a" * 20, 2**63 - 1
    flows = [(5, 5), (-7, 0), (4, 9), (largest, largest), (largest, largest), (-3, 0)]
    expected = [
        (5, 5),
        (-2, 5),
        (2, 7),
        (largest, largest),
        (largest, largest),
        (largest - 3, largest),
    ]
    for height, (net, peak) in enumerate(flows):
        rows = [FlowRow(0, account, 1, net, peak, height), FlowRow(0, account, 2, -net, 0, height)]
        index.record_block(replace(record_of(height), flows=rows))
        found, opposite = index.flows(account, 0, 1)
        assert found == FlowRow(0, account, 1, *expected[height], height)
    assert opposite == FlowRow(0, account, 2, 3 - largest, 2, height)
    assert index.flows(account, DAY_MS, 5) == []


@on_both
def test_balances_of_days_come_oldest_first(index, record_of):
    rows = [
        OpeningBalanceRow(day * DAY_MS, account, token, day + token)
        for day in (1, 2, 5)
        for account in (b"a" * 20, b"b" * 20)
        for token in (0, 1)
    ]
    index.record_block(replace(record_of(0), opening_balances=rows))
    mine = [row for row in rows if row.account == b"a" * 20]
    assert index.opening_balances(b"a" * 20, 0, 10) == mine
    assert index.opening_balances(b"a" * 20, DAY_MS, 2) == mine[:4]
    assert index.opening_balances(b"a" * 20, 2 * DAY_MS, 4) == mine[2:]
