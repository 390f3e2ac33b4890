"""Swapping in the page, against what the SDK then sees."""

from contextlib import contextmanager
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.exchange.envelope import Scope
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any
from tests.page.trading import Form, confirm_terms, fact, press, rows, show
from tests.page.wallet import funded
from tests.waiting import wait_until

FUNDS = {"USD": 10_000, "XOM": 10_000, "ETH": 10}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("network")


@pytest.fixture(scope="module")
def node(folder):
    with local_node(folder, vault=True, realtime=True) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(node, folder):
    """XOM-USD and BTC-USD have liquidity."""
    with other_trader(node) as trader:
        open_market(trader, "BTC-USD", "1", "0.00001")
        pools, deposit = trader.liquidity, {"XOM": 20_000, "USD": 20_000}
        for bounds in (("0.5", "2"), ("0.85", "1.12"), ("0.95", "1.06")):
            trader.confirm(pools.add(pools.plan("XOM-USD", *bounds, deposit, price=1)))
        deposit = {"BTC": 1, "USD": 60_000}
        trader.confirm(pools.add(pools.plan("BTC-USD", 50_000, 72_000, deposit, price=60_000)))
    return Cluster(folder)


@contextmanager
def other_trader(node):
    wallet = node.wallet(USD=10**6, XOM=10**6, BTC=5)
    with Trader.connect(node.url, wallet, evm=node.evm, approve_terms=accept_any) as trader:
        trader.confirm(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW))
        yield trader


def open_market(trader, symbol, price_step, size_step):
    trader.confirm(trader.listings.open_market(symbol, price_step=price_step, size_step=size_step))
    wait_until(lambda: trader.markets() and not trader.book(symbol).reopens_ms)


def field(page, name):
    return page.get_by_role("textbox", name=name, exact=True)


def expect_notice(page, text):
    expect(page.get_by_role("region", name="Notices")).to_contain_text(text)


def free(trader, address, symbol):
    token, terms = trader.known_tokens.find(symbol)
    return Decimal(trader.account(address).balances[token].free).scaleb(-terms.decimals)


def middle(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_a_swap_brings_what_was_quoted_in_private(node, cluster, sign_in):
    page, asked = sign_in(wallet=funded(cluster.layout, FUNDS), path="#/swap"), set()
    page.on("request", lambda sent: asked.add(sent.url.removeprefix(node.url)))
    page.get_by_label("Token to get").select_option("BTC")
    page.get_by_label("Token to pay").select_option("XOM")
    field(page, "You pay").fill("99999999")
    expect(page.get_by_role("alert")).to_contain_text("more than the markets offer")
    field(page, "You pay").fill("1234")
    expect(fact(page, "Route")).to_have_text("XOM → USD → BTC")
    quoted = Decimal(field(page, "You get").input_value())
    assert not [url for url in asked if "1234" in url.partition("?")[2]]
    press(page, "Swap")
    confirm_terms(page)
    expect_notice(page, "Swapped 1\u202f234.00 XOM")
    expect(field(page, "You pay")).to_have_value("")

    with other_trader(node) as trader:
        assert free(trader, bytes.fromhex(page.wallet.address[2:]), "BTC") == quoted
    page.get_by_role("link", name="Trade", exact=True).click()
    show(page, "Fills")
    expect(rows(page, "Fills", "BTC-USD", "Buy").first).to_be_visible()
    Form(page).choose("Market")
    Form(page).fill(size="8000")
    expect(page.get_by_text("sees only the best")).to_be_visible()
