"""Orders in a spot market: the form, the rows, and what a trader is told."""

import re

import pytest
from playwright.sync_api import expect

from tests.page.trading import Form, cell, press, program, rows
from tests.page.wallet import funded_many

MARKET = "XOM-USD"
PATH = f"#/trade/{MARKET}"
LAPTOP = {"viewport": {"width": 1366, "height": 768}}


@pytest.fixture(scope="module")
def wallets(cluster):
    return iter(funded_many(cluster.layout, 2, {"USD": 1_000, "XOM": 10_000}))


@pytest.fixture(scope="module")
def other(cluster, wallets):
    """Somebody to trade with, who sees to it that the book has two sides."""
    with program(cluster, next(wallets)) as trader:
        trader.confirm(trader.buy(MARKET, "100", "0.9"))
        trader.confirm(trader.sell(MARKET, "100", "1.1"))
        yield trader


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
