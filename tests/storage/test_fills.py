"""An account's trades are found without reading the others."""

from tests.storage.history.plans import plan_of

MAKER = b"m" * 20


def test_private_trades_in_one_market_are_found_by_an_index(index):
    plan = str(plan_of(index, lambda: index.private_trades(MAKER, 10, market=1)))
    assert "owner=? AND market=?" in plan
    assert "taker=? AND market=?" in plan
