"""Two newcomers on two nodes go all the way, and one of the nodes is killed in the middle."""

import pytest
from playwright.sync_api import expect

from tests.page.test_chat import fresh, message, write
from tests.page.test_money import ROLLUP_MS, USD, dollars_on_chain
from tests.page.trading import Form, cell, press, rows, show
from tests.page.wallet import NAME, BrowserWallet, install

pytestmark = pytest.mark.cluster

PATH = "#/trade/XOM-USD"


@pytest.fixture
def mortal(cluster):
    """The name of the first node, which runs again after the test."""
    name = cluster.state.nodes[0].name
    yield name
    if name in cluster.stopped():
        cluster.start_node(name)


def arrive(cluster, visit, node, token):
    """The page of somebody who had nothing, and has now deposited 100 of a token."""
    wallet = BrowserWallet(cluster.layout, knows_chain=False)
    page = visit(node, path=PATH, prefetches=True, before=lambda page: install(page, wallet))
    page.wallet, dialog = wallet, page.get_by_role("dialog")
    press(page.get_by_role("banner"), "Connect")
    for step in (NAME, "Switch chain", "Get test tokens"):
        press(dialog, step)
    dialog.get_by_role("radio", name=token).check()
    expect(dialog).to_contain_text(f"In your wallet: 10\u202f000 {token}")
    dialog.get_by_label("Amount").fill("100")
    press(dialog, f"Deposit {token}")
    press(dialog, "Enable trading")
    expect(dialog).to_be_hidden()
    return page


def trade(buyer, seller, price, size):
    """An order of each, and their trade in both pages."""
    Form(buyer).place(price=price, size=size)
    expect(cell(rows(buyer, "Orders", price), "Status")).to_have_text("Open")
    expect(seller.get_by_role("tabpanel", name="Book")).to_contain_text(price)
    Form(seller).choose("Sell")
    Form(seller).place(price=price, size=size)
    for page in (buyer, seller):
        expect(cell(rows(page, "Orders", price), "Status")).to_have_text("Filled")


def test_the_page_goes_on_with_another_node(cluster, visit, mortal):
    ann, bob = arrive(cluster, visit, 0, "USD"), arrive(cluster, visit, 1, "XOM")
    trade(ann, bob, "1.0000", "10")
    before, after = fresh("before "), fresh("after ")
    write(ann, before)
    expect(message(bob, before)).to_be_visible()

    expect(ann.locator("html[data-is-whole]")).to_be_attached()
    cluster.kill(mortal)  # the node that has served ann's page
    trade(ann, bob, "1.0100", "20")
    write(bob, after)
    expect(message(ann, after)).to_be_visible()
    press(ann, "Live")
    in_use = ann.get_by_role("listitem").filter(has_text="in use")
    expect(in_use).not_to_contain_text(cluster.node(mortal).api)
    expect(in_use).to_have_count(1)
    ann.keyboard.press("Escape")

    show(ann, "Balances")
    expect(cell(rows(ann, "Balances", "USD"), "Free")).to_have_text("69.8")
    press(ann, "Withdraw USD")
    ann.get_by_role("dialog").get_by_label("Amount").fill("69.8")
    press(ann.get_by_role("dialog"), "Withdraw USD")
    arrived = ann.get_by_text("Your withdrawal of 69.8 USD has reached your wallet.")
    expect(arrived).to_be_attached(timeout=ROLLUP_MS)
    assert dollars_on_chain(cluster, ann.wallet) == 9_969 * USD + 800_000
    ann.keyboard.press("Escape")
    ann.get_by_role("link", name="Explorer").click()  # code that the page had not run yet
    expect(ann.get_by_role("table", name="Validators")).to_contain_text(mortal)
