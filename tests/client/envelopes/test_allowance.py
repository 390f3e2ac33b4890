"""The SDK with a real node, for an owner who uses up its allowance of work."""

import pytest

from outcry.client import RefusedByNode
from outcry.exchange.types.actions import Cancel, CloseAccount
from outcry.exchange.types.faults import MalformedEnvelope
from tests.features.amm.traders import MARKET, _connect  # noqa: F401


@pytest.mark.long
def test_an_overdrawn_trader_is_told_to_wait_and_can_still_cancel(connect):
    connect()
    trader = connect(USD="0.5")
    trader.confirm(trader.buy(MARKET, "0.1", "0.5"))
    for _ in range(5):
        trader.wait_executed(trader.batch([Cancel(0, 10**9)] * 60).id)
    with pytest.raises(RefusedByNode, match="allowance of work") as refused:
        trader.buy(MARKET, "0.1", "0.5")
    assert refused.value.retry_after_s > 10
    trader.confirm(trader.cancel_all())
    assert trader.orders() == []


@pytest.mark.long
def test_an_envelope_that_would_cost_a_bond_is_not_sealed(connect):
    with pytest.raises(MalformedEnvelope, match="only once"):
        connect().batch([CloseAccount()] * 2)
