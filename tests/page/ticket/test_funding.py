"""The money and the leverage that go with an order: all of it happens, or nothing."""

import re
from contextlib import contextmanager
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry import Lifetime
from outcry.devnet.cluster import Cluster
from outcry.devnet.steering import steer
from outcry.testing import local_node
from tests.page.trading import Form, cell, fact, number, press, program, rows, show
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


def test_the_whole_balance_backs_a_position_and_can_still_be_spent(mark, page, owner):
    form, position, notices = Form(page), rows(page, "Positions"), page.locator(".notices")
    form.fill(price="3,000")
    expect(form.element).to_contain_text("Write 3000 or 3.000")
    form.fill(price="3.000")
    expect(form.element).to_contain_text("This is read as 3.")
    form.fill(price=fact(page, "Mark").first.inner_text())
    form.field("Size").press_sequentially(f"{mark / 5 + 1} USD")
    expect(fact(form.element, "Size")).to_have_text("0.200 ETH")
    expect(form.backing).to_have_text("2\u202f000.00 USD")
    expect(fact(form.element, "Liquidation price")).to_have_text("None")
    with held_back(page, form.place):
        form.place(size="0,8 ETH")  # it counts on the same dollars
    show(page, "Positions")
    expect(cell(position, "Size")).to_have_text("Long 1.000")
    assert number(cell(position, "Backed by")) > 1_990
    assert free(owner) == 0

    leverage = form.element.get_by_label("Leverage", exact=True)
    leverage.select_option("10")
    expect(cell(position, "Market")).to_contain_text("10×")  # noqa: RUF001
    leverage.select_option("1")
    expect(notices).to_contain_text("The lowest that you can afford is 2")
    expect(leverage).to_have_value("10")

    page.evaluate("location.hash = '#/trade/XOM-USD'")
    expect(form.send).to_have_text("Buy XOM")
    form.fill(price="0.5", size="5000")
    expect(form.element).to_contain_text("tied up in the cross margin")
    form.element.get_by_role("button", name="Reduce to").click()
    expect(fact(form.element, "From the cross margin")).to_be_visible()
    form.place(size="200")
    show(page, "Orders")
    press(rows(page, "Orders", "XOM-USD", "Open"), "Edit")
    page.get_by_label("New size").fill("1 000 XOM")
    press(page, "Save")
    press(rows(page, "Orders", "1\u202f000.00", "Open"), "Cancel")
    show(page, "Positions")
    expect(page.locator(".idle-balance")).to_contain_text("500.00 USD")
    press(page, "Add to the margin")
    expect(page.locator(".idle-balance")).to_be_hidden()

    show(page, "Balances")
    press(page, "Withdraw USD")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Amount").fill("1.000,00 USD")
    page.wallet.refusing.add("eth_signTypedData_v4")
    press(dialog, "Withdraw USD")
    expect(dialog).to_contain_text("You have declined")
    assert free(owner) == 0
    press(dialog, "Withdraw USD")
    expect(cell(rows(page, "Balances"), "Total")).to_have_text(re.compile(r"^99\d\."))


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


def test_an_isolated_position_has_exits_that_change_both_or_not(cluster, mark, page):
    form, position, dialog = Form(page), rows(page, "Positions"), page.get_by_role("dialog")
    form.choose("Isolated", "Market")
    press(form.element, "More")
    form.place(size="1", take_profit=str(mark + 500), stop_loss=str(mark - 100))
    show(page, "Positions")
    expect(cell(position, "TP / SL")).to_have_text(re.compile(r"\d / \d"))
    form.element.get_by_label("Leverage", exact=True).select_option("5")
    expect(cell(position, "Market")).to_contain_text("5×")  # noqa: RUF001
    assert number(cell(position, "Backed by")) > mark / 5

    press(position, "TP/SL")
    dialog.get_by_label("Stop-loss").fill(str(mark - 200))
    press(dialog, "Save")
    expect(dialog).to_be_hidden()
    stop = re.compile(f"/ {mark - 200:,.2f}$".replace(",", "\u202f"))
    expect(cell(position, "TP / SL")).to_have_text(stop)
    press(position, "TP/SL")
    dialog.get_by_label("Take-profit").fill(str(mark + 1))
    dialog.get_by_label("Stop-loss").fill(str(mark - 50))
    with held_back(page, lambda: press(dialog, "Save")):
        steer(cluster.layout, {"ETH": str(mark * Decimal("1.01"))})
        expect(cell(position, "Open profit")).to_contain_text("(+5.00%)")
    with_price = re.compile(r"\(E245\) .* above [\d.]+ USD, or place the order itself\.$")
    expect(dialog.get_by_role("alert")).to_have_text(with_price)
    expect(cell(position, "TP / SL")).to_have_text(stop)
    steer(cluster.layout, {"ETH": str(mark)})


def test_without_a_key_the_page_says_how_to_withdraw_from_the_margin(page, owner):
    owner.confirm(owner.perpetuals.add_margin("USD", "2000"))
    for name in page.evaluate("Object.keys(localStorage)"):
        if name.startswith("outcry.key."):
            page.evaluate("name => localStorage.removeItem(name)", name)
    page.reload()
    show(page, "Balances")
    expect(page.get_by_role("button", name="Withdraw USD")).to_be_enabled()
    press(page, "Withdraw USD")
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("2\u202f000.00 USD are in your cross margin")
    press(dialog, "Enable trading")
    expect(dialog).to_contain_text("Available 2\u202f000")


def test_a_unit_that_begins_with_a_shortcut_leaves_the_side(page):
    form = Form(page)
    page.evaluate("location.hash = '#/trade/BTC-PERP'")
    expect(form.send).to_contain_text("BTC")
    form.field("Size").press("s")
    expect(form.send).to_contain_text(re.compile("Sell|Short"))
    page.keyboard.type("0.5btc", delay=20)
    expect(form.field("Size")).to_have_value("0.5")
    expect(form.send).to_contain_text(re.compile("Sell|Short"))
    page.keyboard.press("b")
    expect(form.send).to_contain_text(re.compile("Buy|Long"))


def test_limits_follow_the_mark_and_name_a_halt(cluster, mark, page):
    """It is the last one, because it leaves the market halted."""
    form, position, dialog = Form(page), rows(page, "Positions"), page.get_by_role("dialog")
    form.fill(size="100 USD")
    page.reload()
    expect(form.element).to_contain_text("USD ⇄")
    expect(form.backing).to_have_text("2\u202f000.00 USD")
    form.choose("Market")
    form.place(size="1 ETH")
    show(page, "Positions")
    press(form.element, "More")
    for held in ("Long 1.000", "Long 1.100"):
        expect(cell(position, "Size")).to_have_text(held)
        form.place(size="0.1", take_profit=str(mark + 900), stop_loss=str(mark - 900))
    expect(cell(position, "TP / SL")).to_have_text(re.compile(r"^[^,]+0\.200 / [^,]+0\.200$"))
    assert position.bounding_box()["height"] < 50
    expect(position.get_by_role("button", name="Close")).to_be_in_viewport(ratio=1)
    press(position, "TP/SL")
    expect(dialog).to_contain_text("cancel it under Orders")
    expect(dialog).not_to_contain_text("empty its field")
    page.keyboard.press("Escape")

    page.evaluate("location.hash = '#/trade/XOM-USD'")
    expect(form.send).to_have_text("Buy XOM")
    form.choose("Limit")
    form.fill(price="0.5")
    press(form.element, "100%")
    show(page, "Balances")
    press(page, "Withdraw USD")
    press(dialog, "Max USD")
    expect(dialog).to_contain_text("moves the liquidation price to")
    fields = dialog.get_by_label("Amount"), form.field("Size")
    before = [field.input_value() for field in fields]
    steer(cluster.layout, {"ETH": str(mark - 10)})
    for field, text in zip(fields, before, strict=True):
        expect(field).not_to_have_value(text)
    expect(dialog.get_by_role("button", name="Withdraw USD")).to_be_enabled()
    expect(form.element).not_to_contain_text("You lack")

    steer(cluster.layout, {"ETH": str(mark * Decimal("1.2"))})
    expect(dialog).to_contain_text("ETH-PERP is halted")
    expect(form.element).to_contain_text("ETH-PERP is halted")
    expect(dialog).not_to_contain_text("close positions")
    page.keyboard.press("Escape")
    page.set_viewport_size({"width": 375, "height": 667})
    expect(page.get_by_role("tab", name="Chat")).to_be_in_viewport(ratio=1)
