"""Orders in a spot market: the form, the rows, and what a trader is told."""

import re
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry import Lifetime
from tests.page.trading import Form, cell, press, program, rows, show
from tests.page.wallet import funded_many

MARKET = "XOM-USD"
PATH = f"#/trade/{MARKET}"
SUBMISSIONS = re.compile(r"/v1/envelopes(\?|$)")
SETTLED = re.compile("Committed|Final")
LAPTOP = {"viewport": {"width": 1366, "height": 768}}


@pytest.fixture(scope="module")
def wallets(cluster):
    return iter(funded_many(cluster.layout, 5, {"USD": 1_000, "XOM": 10_000}))


@pytest.fixture(scope="module")
def other(cluster, wallets):
    """Somebody to trade with, who sees to it that the book has two sides."""
    with program(cluster, next(wallets)) as trader:
        trader.confirm(trader.buy(MARKET, "100", "0.9"))
        trader.confirm(trader.sell(MARKET, "100", "1.1"))
        yield trader


def sell_down_to(trader, price, lots):
    """Take all bids above a price, and about so many lots at that price."""
    grid = trader.grid(MARKET)
    above = sum(size for ticks, size in trader.book(MARKET).bids if ticks > grid.price(price))
    trader.confirm(trader.sell(MARKET, grid.size_text(above + lots), price, lifetime=Lifetime.IOC))


def orders(page, *texts):
    return rows(page, "Orders", *texts)


def test_the_form_tells_what_an_order_costs_and_sends_it_once(sign_in, wallets, other):
    page = sign_in(wallet=next(wallets), path=PATH, screen=LAPTOP)
    form = Form(page)
    expect(form.field("Price")).to_have_value(re.compile(r"^\d\.\d{4}$"))

    form.fill(price="0,50005")
    press(form.element, "0.5000")
    press(form.element, "100%")
    expect(form.field("Size")).to_have_value("2000.00")
    expect(form.element.locator("dd")).to_have_text(["1\u202f000.00 USD", "2.00 XOM", "0.5000"])
    form.field("Size").press("ArrowUp")
    expect(form.element).to_contain_text("You lack 0.005 USD")
    form.field("Size").press("Enter")

    form.fill(price="5", size="1")
    form.send.click()
    expect(form.element.get_by_role("checkbox", name="I accept this price")).to_be_focused()
    page.keyboard.press("Escape")
    expect(form.field("Size")).to_have_value("")

    page.keyboard.press("s")
    expect(form.send).to_have_text("Sell XOM")
    form.fill(price="3")
    page.keyboard.press("ArrowDown")
    page.keyboard.press("s")
    page.keyboard.type("4")
    for _ in range(5):
        page.keyboard.down("Enter")
    page.keyboard.up("Enter")
    expect(cell(orders(page, "Sell", "2.9999", "4.00"), "Status")).to_have_text("Open")
    form.choose("Buy")
    form.fill(price="0.4", size="5")
    form.send.dblclick()
    expect(cell(orders(page), "Status")).to_have_text(["Open", "Open"])

    press(orders(page, "Buy"), "Edit")
    page.get_by_label("New price").press("s")
    expect(form.send).to_have_text("Buy XOM")
    page.get_by_label("New price").fill("0.45")
    page.get_by_label("New size").fill("6")
    page.keyboard.press("Enter")
    expect(cell(orders(page, "0.4500", "6.00"), "Status")).to_have_text("Open")
    expect(cell(orders(page, "0.4000"), "Status")).to_have_text("Replaced")
    press(orders(page, "0.4500"), "Edit")
    page.get_by_label("New price").fill("4.5")
    press(page, "Save")
    expect(page.locator(".notices")).to_contain_text("The order stays as it was")

    press(form.element, "More")
    assert form.fits()
    press(orders(page, "Sell"), "Cancel")
    expect(cell(orders(page, "Sell"), "Status")).to_have_text("Cancelled")
    press(orders(page, "0.4500"), "Cancel")
    expect(page.get_by_role("button", name="Cancel all")).to_be_disabled()
    expect(cell(orders(page, "0.4500"), "Status")).to_have_text("Cancelled")
    sent = other.account_orders(bytes.fromhex(page.wallet.address[2:]), closed=True)
    assert [order.price for order in sent] == [4_500, 4_000, 29_999]


def test_an_order_is_followed_to_its_end(cluster, sign_in, wallets, other):
    page = sign_in(wallet=next(wallets), path=PATH)
    form, held = Form(page), []
    press(form.element, "More")

    # A program of the same owner takes the money while an order is on its way.
    page.route(SUBMISSIONS, lambda route: held.append(route), times=1)
    form.choose("Post-only")
    with page.expect_request(SUBMISSIONS):
        form.place(price="0.5", size="1500")
    expect(cell(orders(page, "Post-only"), "Status")).to_have_text("Sending…")
    with program(cluster, page.wallet) as rival:
        rival.confirm(rival.buy(MARKET, "5000", "0.1"))
        held[0].continue_()
        expect(orders(page, "Refused")).to_contain_text("Deposit more, cancel other orders")

    form.choose("GTC")
    form.place(price="0.95", size="500", take_profit="2", stop_loss="0.2")
    expect(orders(page, "Waits for its entry")).to_have_count(2)
    sell_down_to(other, "0.95", 20_000)
    (entry,) = other.account_orders(bytes.fromhex(page.wallet.address[2:]))
    first = Decimal(entry.filled) / 100
    expect(cell(orders(page, "Partly filled"), "Filled")).to_have_text(f"{first:.2f}")
    sell_down_to(other, "0.95", 50_000)
    expect(cell(orders(page, "Take-profit", "Open"), "Size")).to_have_text("499.50")
    other.confirm(other.withdraw("USD", "10"))  # so that a rollup block is due
    expect(cell(orders(page, "Limit", "Filled"), "Progress")).to_have_text(SETTLED)

    page.reload()
    expect(orders(page, "Refused")).to_contain_text("Deposit more, cancel other orders")
    press(orders(page, "Take-profit", "Open"), "Proof")
    expect(page.get_by_role("dialog")).to_contain_text("verify-order")
    page.keyboard.press("s")
    page.keyboard.press("Escape")
    expect(form.send).to_have_text("Buy XOM")
    show(page, "Fills")
    expect(cell(rows(page, "Fills"), "Role")).to_have_text(["Maker", "Maker"])
    expect(cell(rows(page, "Fills").last, "Fee")).to_have_text(f"{first / 1_000} XOM")
    press(rows(page, "Fills").last, "Share")
    expect(page.get_by_role("dialog")).to_contain_text("Everyone can see this order")
    page.keyboard.press("Escape")
    show(page, "Orders")
    page.get_by_role("button", name="Cancel all").click()
    expect(orders(page, "Cancelled", "Sell")).to_have_count(2)
