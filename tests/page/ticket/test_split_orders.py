"""TWAP and scaled orders in the form, beside those of the SDK that the commands use."""

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, serious_faults
from tests.page.trading import Form, fact, press, program, rows
from tests.page.wallet import funded_many

MARKET = "XOM-USD"


@pytest.fixture
def traders(cluster, sign_in):
    """A page, its owner's program, and somebody who offers XOM at 1.01."""
    own, other = funded_many(cluster.layout, 2, {"USD": 1_000, "XOM": 1_000})
    with program(cluster, own) as trader, program(cluster, other) as seller:
        seller.confirm(seller.sell(MARKET, "100", "1.01"))
        yield sign_in(wallet=own, path=f"#/trade/{MARKET}"), trader


def fill(form, texts):
    for label, text in texts.items():
        form.field(label).fill(text)


def limits(orders):
    return sorted((order.price, order.size) for order in orders)


def test_scaled_and_twap_orders_are_previewed_followed_and_cancelled(traders):
    page, trader = traders
    form, running = Form(page), page.get_by_role("list", name="Running")
    form.choose("Scale")
    fill(form, {"Start price": "1", "End price": "0.9998", "Orders": "7", "Size": "5000"})
    expect(form.element).to_contain_text("room for 3 orders")
    fill(form, {"End price": "0.91", "Size skew": "2,5"})
    expect(form.element).to_contain_text("You lack")
    form.fill(size="50")
    expect(rows(page, "Orders of the scale")).to_have_count(7)
    form.send.dblclick()
    expect(running).to_contain_text("7 of 7 orders open, 50.00 left")
    wanted = trader.scale(MARKET, "buy", "50", "1", "0.91", 7, "2.5")
    assert limits(trader.orders(MARKET)) == limits(wanted)

    form.choose("TWAP")
    form.fill(minutes="1441", size="30")
    expect(form.element).to_contain_text("Enter from 0.1 to 1440 minutes")
    form.fill(minutes="600", slices="3")
    expect(fact(form.element, "Each slice")).to_have_text("10.00 XOM")
    expect(fact(form.element, "Worst price")).to_have_text("1.0201")
    form.place()
    expect(running).to_contain_text("10.00 of 30.00 filled, at 1.0100 on average, until")
    assert serious_faults(page) == []
    page.reload()
    press(running, "Cancel TWAP")
    expect(running).not_to_contain_text("TWAP")
    press(running, "Cancel scale")
    expect(running).to_be_hidden()
    assert trader.orders(MARKET) == []

    # The first order trades at once, so the exchange cannot take them together.
    page.set_viewport_size(PHONE["viewport"])
    press(page, "Buy")
    form.choose("Scale")
    fill(form, {"Start price": "1.01", "End price": "0.99", "Orders": "3", "Size": "30"})
    assert serious_faults(page) == []
    form.send.click()
    page.get_by_role("tab", name="Orders").click()
    expect(running).to_contain_text("2 of 3 orders open, 20.00 left")
