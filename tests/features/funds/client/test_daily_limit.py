"""A holder and the operators learn of a fund's daily limit."""

import httpx
import pytest

from outcry.exchange.money import daily_limits
from outcry.features.funds.types.errors import FundLimitReached
from tests.features.funds.client.test_shares import SIZE, shares_of
from tests.features.funds.local_fund import FUND

DAY_S = 86_400


@pytest.mark.long
def test_too_large_a_redemption_does_not_begin_and_a_smaller_one_shows_in_the_metrics(
    node, notes, monkeypatch
):
    monkeypatch.setattr(daily_limits, "DEVELOPMENT_FLOOR_SIZES", 1)
    notes.buy_shares(FUND, SIZE)
    node.advance(3 * DAY_S - node.time_ms // 1_000 % DAY_S, step=DAY_S)  # to a midnight
    with pytest.raises(FundLimitReached, match=f"only {SIZE // 4} shares.*try {SIZE // 4} "):
        notes.redeem_shares(FUND, "all")
    notes.redeem_shares(FUND, SIZE // 10)
    assert shares_of(notes) == SIZE - SIZE // 10
    metrics = httpx.get(f"{node.url}/metrics", trust_env=False, timeout=60).text
    assert f'outcry_funds_limit_percent{{fund="{FUND}"}} 40' in metrics
    assert "outcry_exchange_held_withdrawals 0" in metrics
