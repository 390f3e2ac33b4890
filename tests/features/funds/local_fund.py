"""A fund on a development network, such as a node in this process."""

from outcry.client import Scope
from outcry.client.synchronous import Trader
from outcry.exchange.types.tokens import FIRST_FUND_ID as FUND
from outcry.features.funds.types.actions import OpenFund
from tests.features.tokens.journey import operators

MARKET = "XOM-USD"


def resolve(node, motion):
    """Let the only operator of a local node resolve a motion."""
    [wallet] = operators(node.log.parents[2])
    with Trader.connect(node.url, wallet) as operator:
        operator.confirm(operator.authorize(~Scope(0)))
        operator.confirm(operator.batch([motion]))


def open_fund(node, factory=b"f" * 20):
    """Give the pool of `MARKET` a price of 1, and open `FUND` for all prices."""
    with Trader.connect(node.url, node.wallet(XOM=20_000, USD=20_000)) as maker:
        maker.confirm(maker.authorize())
        plan = maker.liquidity.plan(MARKET, 0, "inf", {"XOM": 10_000, "USD": 10_000}, price=1)
        maker.confirm(maker.liquidity.add(plan))
        resolve(node, OpenFund(FUND, maker.grid(MARKET).market, None, factory))
    return FUND
