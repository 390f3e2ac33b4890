"""Perpetual markets: from free dollars to a position, and back."""

import re
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry.devnet.steering import steer
from tests.page.browser import PHONE, serious_faults
from tests.page.trading import Form, cell, fact, number, press, program, rows, show
from tests.page.wallet import funded_many

MARKET = "ETH-PERP"
PATH = f"#/trade/{MARKET}"
LAPTOP = {"viewport": {"width": 1366, "height": 768}}
CENT = Decimal("0.01")
PRICE = re.compile(r"\d\.\d\d$")


@pytest.fixture(scope="module")
def wallets(cluster):
    return iter(funded_many(cluster.layout, 4, {"USD": 10_000}))


@pytest.fixture(scope="module")
def maker(cluster, wallets):
    with program(cluster, next(wallets)) as trader:
        trader.confirm(trader.perpetuals.add_margin("USD", "9000"))
        yield trader


@pytest.fixture
def mark(cluster, maker):
    """The price, which stands still, with offers a cent above and below."""
    grid = maker.grid(MARKET)
    with maker.stream("perpetual", market=MARKET) as updates:
        ticks = next(told.data["mark"] for told in updates if told.data["state"] == "good")
        steer(cluster.layout, {"ETH": grid.price_text(ticks)})
    price = Decimal(grid.price_text(ticks))
    maker.confirm(maker.buy(MARKET, "10", price - CENT))
    maker.confirm(maker.sell(MARKET, "10", price + CENT))
    yield price
    maker.confirm(maker.cancel_all())
    steer(cluster.layout, {"ETH": None})


def send(page, verb, **fields):
    """Fill in the open dialog, and wait until it has done its work."""
    dialog = page.get_by_role("dialog")
    for label, text in fields.items():
        dialog.get_by_role("textbox", name=label.replace("_", "-")).fill(str(text))
    press(dialog, verb)
    expect(dialog).to_be_hidden()


def written(price):
    return f"{price:,.2f}".replace(",", "\u202f")


def test_a_newcomer_opens_protects_and_closes_a_position(sign_in, wallets, maker, mark):
    page = sign_in(wallet=next(wallets), path=PATH, screen=LAPTOP)
    form, position, asked = Form(page), rows(page, "Positions"), []
    page.on("request", lambda request: asked.append(request.url))
    form.choose("Market")
    form.element.get_by_label("whole balance").uncheck()
    form.element.get_by_label("Leverage").select_option("5")
    press(form.element, "More")
    form.fill(size="1", stop_loss=str(mark - 100))
    expect(fact(form.element, "Liquidation price")).to_have_text(PRICE)
    assert abs(number(fact(form.element, "Margin")) - mark / 5) < CENT
    foreseen = number(fact(form.element, "Liquidation price"))
    moved = number(form.backing)
    form.choose("Limit")
    assert form.fits()
    assert serious_faults(page) == []
    form.choose("Market")
    assert [url for url in asked if re.search("size=|side=|preview", url)] == []  # it is a secret
    form.place()

    show(page, "Positions")
    expect(cell(position, "Size")).to_have_text("Long 1.000")
    expect(cell(position, "Entry")).to_have_text(written(mark + CENT))
    expect(cell(position, "TP / SL")).to_have_text(f"– / {written(mark - 100)}")  # noqa: RUF001
    expect(cell(position, "Market")).to_contain_text("5×")  # noqa: RUF001
    assert abs(number(cell(position, "Liquidation")) - foreseen) <= 2 * CENT  # funding may be due
    account = maker.account(bytes.fromhex(page.wallet.address[2:]))
    free = sum(Decimal(balance.free) / 10**6 for balance in account.balances)
    assert abs(free + moved - 10_000) < CENT

    press(position, "TP/SL")
    page.get_by_role("dialog").get_by_role("textbox", name="Take-profit").fill(str(mark - 1))
    expect(page.get_by_role("dialog")).to_contain_text("Choose a price above the mark")
    send(page, "Save", take_profit=mark + 200, stop_loss=mark - 50)
    expect(cell(position, "TP / SL")).to_have_text(f"{written(mark + 200)} / {written(mark - 50)}")

    press(position, "Close")
    press(page.get_by_role("dialog"), "25%")
    send(page, "Close at the market")
    expect(cell(position, "Size")).to_have_text("Long 0.750")
    expect(cell(position, "Realised")).to_have_text("-0.005")
    press(position, "Close")
    send(page, "Close at the market")
    expect(position).to_have_count(0)

    press(form.element, "Adjust margin")
    page.get_by_role("dialog").get_by_role("radio", name="Remove").check()
    press(page.get_by_role("dialog"), "100%")
    send(page, "Move to the free balance")
    expect(fact(page, "Equity")).to_have_text("0.00 USD")
    show(page, "Orders")
    expect(rows(page, "Orders", "Position closed")).to_have_count(2)


def test_an_isolated_position_warns_and_is_saved_on_a_phone(cluster, sign_in, wallets, mark):
    page = sign_in(wallet=next(wallets), path=PATH, screen=PHONE)
    form, position = Form(page), rows(page, "Positions", "Isolated")
    press(page, "Sell")
    form.choose("Isolated", "Market")
    form.element.get_by_label("Leverage").select_option("100")
    form.fill(size="2")
    expect(fact(form.element, "Liquidation price")).to_have_text(PRICE)
    form.send.tap()
    press(page, "Buy")
    form.choose("Limit")
    form.fill(price=str(mark - 300), size="0.5")
    expect(fact(form.element, "Margin")).to_have_text("0.00 USD")  # it only closes
    form.send.tap()

    show(page, "Positions")
    expect(cell(position, "Size")).to_have_text("Short 2.000")
    liquidation = number(cell(position, "Liquidation"))
    steer(cluster.layout, {"ETH": str(liquidation - 4)})
    alarm = page.get_by_role("tabpanel").get_by_text("close to liquidation")
    expect(alarm).to_be_visible()
    expect(page.locator(".notices")).to_contain_text("close to liquidation")
    assert serious_faults(page) == []
    press(position, "Margin")
    send(page, "Add to the margin", amount=1_000)
    expect(alarm).to_be_hidden()
    assert number(cell(position, "Liquidation")) > liquidation + 490
    steer(cluster.layout, {"ETH": str(mark)})

    page.reload()
    show(page, "Orders")
    order = rows(page, "Orders", "Isolated", "0.500")
    expect(cell(order, "Status")).to_have_text("Open")
    page.get_by_role("button", name="Cancel all").tap()
    expect(cell(order, "Status")).to_have_text("Cancelled")
    show(page, "Positions")
    press(position, "Close")
    send(page, "Close at the market")
    expect(position).to_have_count(0)
    show(page, "Fills")
    expect(cell(rows(page, "Fills", "Isolated"), "Side").first).to_have_text("Buy")
