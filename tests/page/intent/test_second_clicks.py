"""The second half of a double click or a double tap hits nothing new."""

import time
from contextlib import contextmanager

from playwright.sync_api import expect

from tests.page.browser import PHONE
from tests.page.frame.test_send import open_send
from tests.page.intent.conftest import MARKET, PATH
from tests.page.test_liquidity import field, middle
from tests.page.trading import Form, cell, press, rows, show


@contextmanager
def at_once(page):
    """Stop the page's clock, so that a slow machine still makes a quick double click."""
    page.clock.set_fixed_time(now := time.time())
    page.clock.pause_at(now)
    yield
    page.clock.set_system_time(time.time())
    page.clock.resume()


def button(within, name):
    return within.get_by_role("button", name=name)


def test_no_tap_of_a_series_on_the_order_button_cancels_a_stop_loss(sign_in, wallet, holder, mark):
    holder.confirm(holder.perpetuals.protect(MARKET, stop_loss=mark - 100))
    page = sign_in(wallet=wallet, path=PATH, screen=PHONE)
    form, cancel_all = Form(page), button(page, "Cancel all")
    expect(cancel_all).to_be_enabled()
    place = middle(cancel_all)
    press(page, "Buy")
    form.fill(price=str(mark - 50), size="0.1")
    # How high the button lies depends on the phone and on the figures below it.
    lower = "(sheet, px) => sheet.style.translate = `0 ${px}px`"
    page.get_by_role("dialog").evaluate(lower, place[1] - middle(form.send)[1])
    with at_once(page):
        for _ in range(3):
            page.touchscreen.tap(*place)
            expect(form.element).to_be_hidden()
    show(page, "Orders")
    expect(cell(rows(page, "Orders"), "Status")).to_have_text(["Open", "Waiting", "Filled"])
    cancel_all.tap()
    expect(rows(page, "Orders", "Cancelled")).to_have_count(2)


def test_a_double_click_on_review_does_not_confirm_the_payment(sign_in, wallet, maker):
    page = sign_in(wallet=wallet, screen=PHONE | {"is_mobile": False, "has_touch": False})
    dialog = open_send(page)
    field(dialog, "To").fill(maker.wallet.address)
    field(dialog, "Amount").fill("5")
    place = middle(button(dialog, "Review"))
    # Whatever the layout, the confirmation comes to lie under the pointer.
    page.evaluate("""() => {
        const sheet = new CSSStyleSheet();
        sheet.replaceSync(".successor .primary { order: 1 }");
        document.adoptedStyleSheets = [sheet];
    }""")
    wallet.asked()
    with at_once(page):
        page.mouse.click(*place)
        expect(dialog).to_contain_text("Confirm and send")
        assert middle(button(dialog, "Confirm and send")) == place
        page.mouse.click(*place)
    press(dialog, "Back")
    assert wallet.asked() == []
