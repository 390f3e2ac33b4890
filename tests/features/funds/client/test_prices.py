"""Price checks of shares, the sizes that refusals name, and the list of funds."""

import pytest

from tests.features.amm.traders import convert
from tests.features.funds.client.test_shares import SIZE, shares_of

pytestmark = pytest.mark.long


def test_a_fund_shows_its_yield_and_a_part_of_its_shares_is_redeemed(run, alice, notes):
    assert "No independent reference price" in run("fund buy 192 250 USD --yes")
    convert(alice, 10, "USD", "XOM")
    [fund] = run("fund list --json")["funds"]
    held = sum(float(one["amount"]) for one in fund["amounts"])  # XOM is near one dollar
    assert float(fund["value_locked"]["amount"]) == pytest.approx(held, rel=0.01)
    assert 0 < float(fund["volume"]["amount"]) < 10
    assert float(fund["fee_apr_percent"]) > 0
    assert run("fund redeem 192 20% --yes --json")["price_check"]["loss"] == "0"
    assert shares_of(notes) == SIZE * 4 // 5
