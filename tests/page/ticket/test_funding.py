"""The money and the leverage that go with an order: all of it happens, or nothing."""

import re
from contextlib import contextmanager
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry import Lifetime
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node
from tests.page.trading import Form, fact, press, program, rows, show
from tests.page.wallet import funded
from tests.waiting import wait_until

MARKET = "ETH-PERP"
SUBMISSIONS = re.compile(r"/v1/envelopes(\?|$)")
USD = 10**6


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("network")
    with local_node(folder, vault=True, realtime=True):
        yield Cluster(folder)


@pytest.fixture(scope="module")
def maker(cluster):
    with program(cluster, funded(cluster.layout)) as trader:
        trader.confirm(trader.perpetuals.add_margin("USD", "50000"))
        yield trader


@pytest.fixture(scope="module")
def mark(maker):
    """The constant price, with an offer to sell at it."""
    wait_until(lambda: maker.perpetuals.market(MARKET).state == "good")
    price = Decimal(maker.grid(MARKET).price_text(maker.perpetuals.market(MARKET).mark))
    maker.confirm(maker.sell(MARKET, "50", price))
    return price


@pytest.fixture
def page(cluster, sign_in):
    wallet = funded(cluster.layout, {"USD": 2_000})
    return sign_in(wallet=wallet, path=f"#/trade/{MARKET}", locale="de-DE")


@pytest.fixture
def owner(cluster, page):
    """A program with the page's account."""
    with program(cluster, page.wallet) as trader:
        yield trader


def free(trader):
    return sum(balance.free for balance in trader.account(trader.address).balances)


@contextmanager
def held_back(page, send):
    """Keep the envelope that `send` makes from the node until the block ends."""
    held = []
    page.route(SUBMISSIONS, lambda route: held.append(route), times=1)
    send()
    wait_until(lambda: page.title() and held)  # a call lets the browser's events in
    yield
    held[0].continue_()


def test_a_refused_order_moves_no_money(maker, mark, page, owner):
    form, notices = Form(page), page.locator(".notices")

    def refuse(mode, price):
        form.choose(mode, "Post-only")
        with held_back(page, lambda: form.place(price=str(price), size="1")):
            maker.confirm(maker.sell(MARKET, "0.001", price))
        notices.locator("> *", has_text="E205").get_by_role("button").click()
        maker.confirm(maker.buy(MARKET, "0.001", price, lifetime=Lifetime.IOC))  # ends its offer

    press(form.element, "More")
    refuse("Cross", mark - 1)
    assert free(owner) == 2_000 * USD

    form.fill(price=str(mark - 100), size="1")
    with held_back(page, form.place):
        owner.confirm(owner.buy("XOM-USD", "19000", "0.1"))
    expect(notices).to_contain_text(re.compile(r"You lack [\d.]+ USD; you can afford 0\.\d+ ETH"))
    owner.confirm(owner.cancel_all())

    owner.confirm(owner.perpetuals.add_margin("USD", "2000"))
    expect(form.backing).to_have_text("2\u202f000.00 USD")
    show(page, "Positions")
    expect(fact(page, "Equity")).to_have_text("2\u202f000.00 USD")
    show(page, "Orders")
    refuse("Isolated", mark - 2)
    assert (free(owner), len(owner.accounts())) == (0, 1)

    with held_back(page, lambda: form.place(price=str(mark - 100), size="1")):
        page.get_by_role("button", name="Cancel all").click()
    expect(rows(page, "Orders", "Isolated", "Cancelled")).to_have_count(1)
