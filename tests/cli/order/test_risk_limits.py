"""The commands show a new network's limits on work and open interest, and explain refusals."""

import pytest

from tests.cli.order.test_perpetuals import traders  # noqa: F401


@pytest.mark.long
def test_the_limits_are_shown_and_explain_refusals(trade, traders):  # noqa: F811
    maker, trader = traders
    assert "units an hour, up to 40000" in trader("account allowance").out
    limits = trade("market", "perpetuals", "--json")["markets"][0]["limits"]
    assert limits == {"threshold": "0.166", "leverage": 10, "cap": "4.166"}
    assert "limits on open interest" in trade("market", "perpetuals").out

    assert "a leverage of at most 10" in maker("order place BTC-PERP sell 5 60000 --dry-run").out
    maker("order place BTC-PERP sell 5 60000")
    refused = trader("order place BTC-PERP buy 2", code=1).err
    assert "needs 12000 USD of margin and" in refused
    assert "a leverage of at most 10" in refused
    assert "--leverage" not in refused

    trader("margin add 40000 USD")
    refused = trader("order place BTC-PERP buy 5", code=1).err
    assert "E248" in refused
    assert "room for 4.166 BTC" in refused
    assert "4.166 filled" in trader("order place BTC-PERP buy 4.166").out
