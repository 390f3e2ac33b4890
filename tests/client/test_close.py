"""`Trader.close` closes a position, or with a warning the account."""

import pytest

from outcry.client.synchronous import Trader
from outcry.features.perpetuals.types.errors import NoPosition
from outcry.testing import local_node


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@pytest.fixture
def trader(node):
    with Trader.connect(node.url, node.wallet(USD=1_000)) as connected:
        connected.confirm(connected.authorize())
        connected.confirm(connected.transfer("USD", "400", 1))
        yield connected


def dollars(trader):
    return sum(one.free for one in trader.balances()) // 10**6


@pytest.mark.long
def test_a_bare_close_closes_the_account_and_warns(trader):
    with pytest.warns(UserWarning, match="close_account"):
        trader.confirm(trader.subaccount(1).close())
    assert dollars(trader) == 1_000


def test_close_account_does_not_warn(trader, recwarn):
    trader.confirm(trader.subaccount(1).close_account())
    assert dollars(trader) == 1_000
    assert [one for one in recwarn if "close" in str(one.message)] == []


def test_close_with_a_market_concerns_only_the_position(trader):
    with pytest.raises(NoPosition):
        trader.close("BTC-PERP", "50%")
    assert dollars(trader) == 600
