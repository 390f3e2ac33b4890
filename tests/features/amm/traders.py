"""Connected traders with money, on a node in this process."""

from contextlib import ExitStack

import pytest

from outcry.client.synchronous import Trader
from tests.client.terms.trusting import accept_any

MARKET = "XOM-USD"
XOM, USD = 10**8, 10**6


@pytest.fixture(name="connect")
def _connect(outcry_node):
    with ExitStack() as stack:

        def connect(**funds):
            wallet = outcry_node.wallet(**(funds or {"XOM": 10**6, "USD": 10**6}))
            trader = stack.enter_context(
                Trader.connect(outcry_node.url, wallet, approve_terms=accept_any)
            )
            trader.confirm(trader.authorize())
            return trader

        yield connect


def provide(trader, low="0.9", high="1.1", deposit=None, market=MARKET, **options):
    """Open a position, which has to be as it was planned."""
    deposit = deposit or {"XOM": 10_000, "USD": 10_000}
    return carry_out(trader, trader.liquidity.plan(market, low, high, deposit, **options))


def carry_out(trader, plan):
    trader.confirm(trader.liquidity.add(plan))
    position = trader.liquidity.positions()[-1]
    assert (position.deposited_base, position.deposited_quote) == (plan.base, plan.quote)
    return position


def convert(trader, *terms, **options):
    trader.confirm(trader.liquidity.convert(trader.liquidity.quote(*terms, **options)))


def free(trader):
    return {balance.symbol: balance.free for balance in trader.balances()}
