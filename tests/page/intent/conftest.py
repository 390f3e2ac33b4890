"""A market whose price stands still, and a trader who has a page and a program."""

from decimal import Decimal

import pytest

from outcry.devnet.steering import steer
from tests.page.trading import program
from tests.page.wallet import funded
from tests.waiting import wait_until

MARKET = "ETH-PERP"
PATH = f"#/trade/{MARKET}"


@pytest.fixture(scope="module")
def maker(cluster):
    with program(cluster, funded(cluster.layout)) as trader:
        trader.confirm(trader.perpetuals.add_margin("USD", "50000"))
        yield trader


@pytest.fixture
def mark(cluster, maker):
    """The price, with an offer to sell at it."""
    wait_until(lambda: maker.perpetuals.market(MARKET).state == "good")
    price = Decimal(maker.grid(MARKET).price_text(maker.perpetuals.market(MARKET).mark))
    steer(cluster.layout, {"ETH": str(price)})
    maker.confirm(maker.sell(MARKET, "50", price))
    yield price
    maker.confirm(maker.cancel_all())


@pytest.fixture
def wallet(cluster):
    return funded(cluster.layout, {"USD": 10_000})


@pytest.fixture
def owner(cluster, wallet):
    """A program with the account of `wallet`."""
    with program(cluster, wallet) as trader:
        yield trader


@pytest.fixture
def holder(owner, mark):
    """The owner, long 2 ETH at the mark, with all its dollars in the cross margin."""
    owner.confirm(owner.perpetuals.add_margin("USD", "10000"))
    owner.confirm(owner.buy(MARKET, "2", mark))
    return owner
