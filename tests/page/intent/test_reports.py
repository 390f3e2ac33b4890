"""Notices, estimates, progress and links say what has happened, or what would."""

import re
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry.devnet.steering import steer
from outcry.exchange.envelope import Scope
from tests.page.intent.conftest import MARKET, PATH
from tests.page.trading import Form, cell, fact, press, rows, show
from tests.waiting import wait_until

SPOT = "XOM-USD"
EVERYTHING = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
RECORD_NOTICES = """() => {
    window.told = new Set();
    const notices = document.querySelector(".notices");
    const record = () => [...notices.children].forEach((one) => told.add(one.textContent));
    new MutationObserver(record).observe(notices, {childList: true});
}"""
CUT_OFF = """() => [...document.querySelectorAll(
    "main, .top-bar, .market-figures, .chart-tools .choice, .area-form, .area-account .tabs > div"
)].filter((part) => part.scrollWidth > part.clientWidth
    || (part.matches("main, .area-form") && part.scrollHeight > part.clientHeight)
).map((part) => part.className || part.role)"""


def test_a_payment_brings_a_notice_and_a_move_between_own_accounts_none(
    sign_in, wallet, owner, maker
):
    page = sign_in(wallet=wallet)
    page.evaluate(RECORD_NOTICES)
    owner.confirm(owner.authorize(EVERYTHING))
    maker.confirm(maker.authorize(EVERYTHING))
    owner.confirm(owner.transfer("USD", "3", 1))
    subaccount = owner.subaccount(1)
    subaccount.confirm(subaccount.transfer("USD", "3", 0))
    maker.confirm(maker.pay("USD", "12.5", owner.address))
    page.wait_for_function("() => told.size > 0")
    [text] = page.evaluate("[...told]")
    assert text.startswith(f"Received 12.5 USD from {maker.wallet.address[:6].lower()}")


def test_a_swap_brings_one_notice(sign_in, wallet, maker):
    maker.confirm(maker.sell(SPOT, "10", "1"))
    page = sign_in(wallet=wallet, path="#/swap")
    page.get_by_label("Token to get").select_option("XOM")
    page.get_by_role("textbox", name="You pay", exact=True).fill("5")
    press(page.get_by_role("main"), "Swap")
    expect(page.locator(".notices")).to_contain_text("Swapped")
    page.evaluate(f"location.hash = '#/trade/{SPOT}'")
    expect(cell(rows(page, "Orders"), "Status")).to_have_text("Filled")
    assert "Bought" not in page.locator(".notices").inner_text()
    maker.confirm(maker.cancel_all())


def test_a_cancelled_part_is_no_progress_of_a_scale(sign_in, wallet, maker):
    page = sign_in(wallet=wallet, path=f"#/trade/{SPOT}")
    form, running = Form(page), page.get_by_role("list", name="Running")
    form.choose("Scale")
    form.fill(start_price="0.98", end_price="0.95", orders="4", size="40")
    form.place()
    press(rows(page, "Orders", "0.9500"), "Cancel")
    expect(running).to_contain_text("3 of 4 orders open")
    expect(running.locator(".report-share")).to_have_text("0.0%")
    maker.confirm(maker.sell(SPOT, "15", "0.97"))
    expect(running).to_contain_text("37.5%2 of 4 orders open, 15.00 left, 15.00 filled")


@pytest.mark.usefixtures("holder")
def test_orders_and_fills_lead_to_the_explorer(sign_in, wallet):
    page = sign_in(wallet=wallet, path=PATH)
    cell(rows(page, "Orders"), "Time").get_by_role("link").click()
    expect(fact(page, "Sender").get_by_role("link")).to_have_attribute(
        "href", re.compile(wallet.address, re.IGNORECASE)
    )
    block = fact(page, "Block").get_by_role("link").get_attribute("href")
    page.go_back()
    show(page, "Fills")
    expect(cell(rows(page, "Fills"), "Time").get_by_role("link")).to_have_attribute("href", block)


def test_nothing_is_cut_off_at_1280_px(sign_in, wallet, holder, maker, mark):
    holder.confirm(holder.perpetuals.protect(MARKET, take_profit=mark + 90, stop_loss=mark - 90))
    page = sign_in(wallet=wallet, path=PATH, screen={"viewport": {"width": 1280, "height": 720}})
    form = Form(page)
    press(form.element, "More")
    exits = {"take_profit": str(mark + 200), "stop_loss": str(mark - 200)}
    form.choose("Isolated")
    form.place(price=str(mark - 100), size="1", **exits)
    expect(rows(page, "Orders", "Isolated", "Waits for its entry")).to_have_count(2)
    form.fill(size="1", **exits)
    for tab in ("Orders", "Positions", "Fills"):
        show(page, tab)
        expect(rows(page, tab).first).to_be_visible()
        assert page.evaluate(CUT_OFF) == []
    page.get_by_role("button", name="Cancel all").click()  # later tests need the book empty
    wait_until(lambda: page.title() and not maker.book(MARKET).bids)


@pytest.mark.usefixtures("holder")
def test_close_estimates_from_the_book_and_names_a_halt(cluster, sign_in, wallet, maker, mark):
    """It is the last one, because it leaves the market halted."""
    for size, below in (("1", 10), ("0.5", 30), ("5", mark / 10)):  # the last is beyond the band
        maker.confirm(maker.buy(MARKET, size, mark - below))
    page = sign_in(wallet=wallet, path=PATH)
    dialog = page.get_by_role("dialog")
    profit, price = dialog.locator(".outcome dd"), dialog.get_by_role("textbox", name="Price")
    show(page, "Positions")
    press(rows(page, "Positions"), "Close")
    expect(profit).to_have_text("-25.00 USD")
    expect(dialog).to_contain_text("The book takes only 1.500 now")
    price.fill(str(mark - 20))
    expect(profit).to_have_text("-30.00 USD")

    price.fill("")
    steer(cluster.layout, {"ETH": str(mark * Decimal("0.8"))})
    expect(dialog).to_contain_text("The market has halted, so nothing closes now")
    expect(profit).not_to_contain_text("USD")
    expect(dialog.get_by_role("button", name="Place closing order")).to_be_disabled()
