"""A request that was executed is said to be, even if the node fails before it shows the result."""

import pytest

from outcry.client import NodeUnreachable, Trader

pytestmark = pytest.mark.outcry(realtime=False)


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
