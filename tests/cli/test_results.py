"""A request that was executed is said to be, even if the node fails before it shows the result."""

import pytest

from outcry.client import NodeUnreachable, Trader


@pytest.fixture
def away(monkeypatch):
    """Have a method of all traders find no node."""

    async def find_nobody(*_, **__):
        raise NodeUnreachable("http://127.0.0.1:1", "it is away")

    return lambda name: monkeypatch.setattr(Trader, name, find_nobody)


@pytest.mark.long
def test_nobody_is_told_to_repeat_what_was_executed(trade, make_wallet, away):
    wallet = make_wallet("heidi")
    away("authorize_if_new")
    told = trade("wallet", "deposit", "100", "USD", "--wallet", wallet)
    assert "credited" in told.out
    assert "outcry wallet authorize" in told.err


@pytest.mark.long
def test_an_order_that_cannot_be_shown_is_said_to_be_executed(trade, make_wallet, away):
    wallet = make_wallet("ivan")
    trade("wallet", "deposit", "100", "USD", "--wallet", wallet)
    for name in ("order_result", "offers", "receive"):
        away(name)
    told = trade("order", "place", "BTC-USD", "buy", "0.001", "100", "--wallet", wallet)
    assert told.out.startswith("executed: see outcry order list --all, envelope 0x")
    assert "do not repeat it" in told.err
    told = trade("withdraw", "20", "USD", "--receive", "--wallet", wallet)
    assert "20 USD withdrawn" in told.out
    assert "do not repeat it" in told.err
    told = trade("wallet", "balance", "--wallet", wallet, "--json")
    assert told["tokens"][0]["free"] == "79.9"
