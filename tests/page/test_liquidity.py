"""Swapping and providing liquidity in the page, against what the SDK then sees."""

import re
import subprocess
import sys
from contextlib import contextmanager
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.exchange.envelope import Scope
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any
from tests.features.tokens import journey
from tests.page.browser import serious_faults
from tests.page.test_money import ROLLUP_MS, expect_free
from tests.page.trading import Form, cell, confirm_terms, fact, number, press, rows, show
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
    """XOM-USD and BTC-USD have liquidity, the first also a reward and cover. ETH-USD has none."""
    with other_trader(node) as trader:
        open_market(trader, "BTC-USD", "1", "0.00001")
        open_market(trader, "ETH-USD", "0.1", "0.0001")
        pools, deposit = trader.liquidity, {"XOM": 20_000, "USD": 20_000}
        for bounds in (("0.5", "2"), ("0.85", "1.12"), ("0.95", "1.06")):
            trader.confirm(pools.add(pools.plan("XOM-USD", *bounds, deposit, price=1)))
        deposit = {"BTC": 1, "USD": 60_000}
        trader.confirm(pools.add(pools.plan("BTC-USD", 50_000, 72_000, deposit, price=60_000)))
        trader.confirm(pools.fund_reward("XOM-USD", "XOM", 7_000, 7))
        trader.confirm(pools.set_cover("XOM-USD", 5_000))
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


def check_download(page, node):
    """The portfolio's file has the lines of `outcry export` about positions."""
    press(page, "Download CSV")
    with page.expect_download() as download:
        press(page, "Download")
    page.keyboard.press("Escape")
    command = [sys.executable, "-m", "outcry.cli.main", "export", page.wallet.address]
    exported = subprocess.check_output([*command, "--node", node.url], text=True)
    saved, printed = (
        sorted(line for line in text.splitlines() if ",liquidity " in line)
        for text in (download.value.path().read_text(), exported)
    )
    assert saved == printed != []


def test_a_position_from_one_token_earns_moves_and_ends(node, cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"USD": 1_000}), path="#/liquidity/XOM-USD")
    position = page.get_by_role("article")
    page.get_by_role("radio", name="Only USD").check()
    field(page, "USD").fill("1000")
    page.get_by_label("Cover my loss").check()
    expect(page.get_by_role("alert")).to_contain_text("from half to twice")
    press(page, "½ to 2\u00d7")
    press(page, "Add liquidity")
    assert 990 < number(fact(position, "Value")) < 1_000
    assert 45 < number(fact(position, "Cover up to")) < 55

    with other_trader(node) as trader:
        trader.confirm(trader.buy("XOM-USD", 3_000))
    node.advance(60, step=30)
    press(position, "Collect")
    expect_notice(page, "fees and rewards are in your balance")
    assert (
        number(fact(position, "Loss against holding")) < 0 < number(fact(position, "Fees earned"))
    )
    assert number(fact(position, "Rewards earned")) > 0
    assert serious_faults(page) == []

    press(position, "New range")
    expect(page.get_by_text("would lose its cover")).to_be_visible()
    field(page, "Lowest price").fill("0.9")
    expect(fact(page, "Rounded range")).to_contain_text("0.90069 to")
    page.get_by_role("slider", name="Lowest price").press("ArrowRight")
    expect(field(page, "Lowest price")).to_have_value("0.90611")
    x, y = middle(page.get_by_role("slider", name="Highest price"))
    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x + 170, y)
    page.mouse.up()
    expect(field(page, "Highest price")).to_have_value(re.compile(r"^1\.2"))
    shown = fact(page, "Rounded range").inner_text()
    press(page, "Move to this range")
    expect(fact(position, "Range")).to_have_text(shown)
    assert number(fact(position, "Value")) > 980
    page.get_by_role("link", name="Portfolio").click()
    assert 980 < number(cell(rows(page, "Holdings", "Liquidity pools"), "Value")) < 1_020
    check_download(page, node)
    page.go_back()

    press(position, "Remove")
    press(page.get_by_role("dialog"), "Remove")
    expect(position).to_have_count(0)


@pytest.fixture
def link(node, folder):
    """The later token LINK, with liquidity in LINK-USD."""
    operator = journey.operators(folder)[0]
    with other_trader(node) as trader, Trader.connect(node.url, operator) as voter:
        node.mint(trader.address)
        contract = journey.deploy_link(node.evm, trader.wallet)
        trader.confirm(trader.tokens.propose("LINK", contract))
        proposal = journey.tried(trader)["LINK"].number
        voter.confirm(voter.authorize(Scope.STAKE))
        motion = voter.tokens.admission(proposal, contract, size="0.01", payout_fee=0)
        voter.confirm(voter.batch([motion]))
        journey.deposit_link(trader, node.evm)
        open_market(trader, "LINK-USD", "0.01", "0.1")
        plan = trader.liquidity.plan("LINK-USD", 9, 11, {"LINK": 400, "USD": 4_000}, price=10)
        trader.confirm(trader.liquidity.add(plan))


@pytest.mark.usefixtures("link")
def test_a_later_token_is_bought_withdrawn_and_deposited_as_the_vault_has_it(node, signed_in):
    def tell_another_scale(route):
        told = route.fetch().json()
        told["later_tokens"][0]["scale"] //= 10
        route.fulfill(json=told)

    def move(verb, amount):
        show(page, "Balances")
        press(page, f"{verb} LINK")
        dialog.get_by_label("Amount").fill(amount)
        press(dialog, f"{verb} LINK")

    page, dialog = signed_in, signed_in.get_by_role("dialog")
    node.mint(page.wallet.address)
    page.get_by_role("link", name="Swap").click()
    page.get_by_label("Token to get").select_option("LINK")
    field(page, "You pay").fill("100")
    expect(fact(page, "Route")).to_contain_text("LINK")
    bought = Decimal(field(page, "You get").input_value())
    press(page, "Swap")
    confirm_terms(page)
    expect_notice(page, "LINK")
    page.goto(f"{node.url}/#/trade/LINK-USD")
    move("Withdraw", "5")
    expect(page.get_by_text("5 LINK has reached your wallet").first).to_be_visible(
        timeout=ROLLUP_MS
    )
    press(dialog, "Close")
    move("Deposit", "2")
    expect_notice(page, "2 LINK")
    page.route(re.compile(r"/v1/markets(\?|$)"), tell_another_scale)
    page.reload()
    expect_free(page, "LINK", str(bought - 3))
    page.wallet.asked()
    move("Deposit", "2")
    expect(dialog.get_by_role("alert")).to_contain_text("does not have this token")
    assert page.wallet.asked() == []
