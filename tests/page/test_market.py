"""The market's bar, ladder, trades and chart show what the validators have, and act on it."""

import re
import secrets
from contextlib import ExitStack
from decimal import Decimal

import pytest
from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.steering import steer
from tests.client.terms.trusting import accept_any
from tests.page.browser import PHONE, serious_faults
from tests.page.trading import confirm_terms
from tests.page.wallet import funded_many
from tests.waiting import wait_until

STALE = re.compile("stale")


@pytest.fixture(scope="module")
def people(cluster):
    """Three new traders of the SDK, each beside its wallet for the browser."""
    with ExitStack() as stack:
        traders = []
        for wallet in funded_many(cluster.layout, 3):
            connecting = Trader.connect(
                cluster.state.nodes[0].api, Wallet.from_hex(wallet.secret), approve_terms=accept_any
            )
            trader = stack.enter_context(connecting)
            trader.confirm(trader.authorize())
            traders.append((trader, wallet))
        yield traders
        for trader, _ in traders:
            trader.confirm(trader.cancel_all())


@pytest.fixture
def maker(people):
    return people[0][0]


@pytest.fixture
def taker(people):
    return people[1][0]


@pytest.fixture
def symbol(people, maker):
    """A new spot market, in which nobody else trades."""
    name = f"XOM-USD{10_000 + secrets.randbelow(90_000)}"
    maker.confirm(maker.listings.open_market(name, price_step="0.01", size_step="1"))
    for trader, _ in people:
        trader.markets()
    return name


def place(trader, market, *orders):
    """Orders such as "buy 5 9.98", in one envelope."""
    trader.confirm(trader.batch([trader.order(market, *order.split()) for order in orders]))


def side(page, name):
    return page.get_by_role("rowgroup", name=name)


def expect_rows(page, name, *rows):
    """A side of the ladder from top to bottom, each row as "price size total"."""
    expect(side(page, name).get_by_role("button")).to_have_text(" ".join(rows).split())


def figure(page, name):
    return page.locator(".market-figures div").filter(has_text=name).get_by_role("definition")


def middle(element):
    box = element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def wait_for_order(trader, market, holds):
    """The account's one order in the book, once it `holds`."""
    return wait_until(lambda: next(filter(holds, trader.orders(market)), None))


def test_a_visitor_reads_a_market_and_fills_the_form_from_it(visit, symbol, maker, taker):
    page = visit()
    page.get_by_title("Markets").click()
    search = page.get_by_role("textbox", name="Search")
    expect(search).to_be_focused()
    search.fill("no such")
    expect(page.get_by_text("No market has such a name")).to_be_visible()
    search.fill(symbol.lower().replace("-", "/"))
    assert serious_faults(page) == []
    search.press("Enter")
    expect(page.get_by_text(f"Nobody has traded {symbol} yet")).to_be_visible()
    expect(page.get_by_text("No bids")).to_be_visible()

    bids, asks = ("buy 5 9.99", "buy 7 9.91", "buy 1 9.80"), ("sell 4 10.02", "sell 6 10.11")
    place(maker, symbol, *bids, *asks)
    place(taker, symbol, "sell 2 9.99", "buy 1 10.02")
    expect_rows(page, "Asks", "10.11 6 9", "10.02 3 3")
    expect_rows(page, "Bids", "9.99 3 3", "9.91 7 10", "9.80 1 11")
    expect(page.locator(".ladder-spread")).to_have_text("Mid price 10.005 Spread 0.03 (0.30%)")
    expect(page).to_have_title(f"10.02 {symbol} · Outcry")
    for name, text in {
        "change": "+0.30%",
        "high": "10.02",
        "low": "9.99",
        "volume": "30 USD",
    }.items():
        expect(figure(page, name)).to_have_text(text)
    expect(page.locator(".plot-legend")).to_contain_text("O 9.99 H 10.02 L 9.99 C 10.02 Vol 3")

    price, size = (page.get_by_role("textbox", name=name) for name in ("Price", "Size"))
    side(page, "Bids").get_by_role("button", name="9.91").click()
    side(page, "Bids").get_by_role("button", name="7", exact=True).click()
    expect(price).to_have_value("9.91")
    expect(size).to_have_value("7")

    # Under the pointer a price keeps its row, and all others go on.
    place(taker, symbol, "sell 3 9.99", "buy 2 10.00")
    expect_rows(page, "Bids", "10.00 2 2", "9.91 7 9", "9.80 1 10")
    maker.confirm(maker.cancel_all(symbol))
    place(maker, symbol, "buy 4 9.85")
    expect_rows(page, "Bids", "10.00 2 2", "9.91 – 2", "9.85 4 6")  # noqa: RUF001
    maker.confirm(maker.cancel_all(symbol))
    place(maker, symbol, *bids[1:], "sell 3 10.02", "sell 6 10.11")
    page.mouse.move(0, 0)
    expect_rows(page, "Bids", "10.00 2 2", "9.91 7 9", "9.80 1 10")

    # The same with the keyboard, for which the ladder is one stop.
    page.get_by_label("Price step").focus()
    for key in ("Tab", "End", "ArrowRight", "Enter"):
        page.keyboard.press(key)
    expect(price).to_have_value("9.80")
    expect(size).to_have_value("10")
    expect(page.get_by_text("Price held")).to_be_visible()
    page.keyboard.press("Tab")
    expect(page.get_by_role("grid").locator(":focus")).to_have_count(0)
    expect(page.get_by_text("Price held")).to_be_hidden()

    page.get_by_label("Price step").select_option(label="0.10")
    page.get_by_role("radio", name="5m", exact=True).check()
    page.reload()
    expect_rows(page, "Asks", "10.20 6 9", "10.10 3 3")
    expect_rows(page, "Bids", "10.00 2 2", "9.90 7 9", "9.80 1 10")
    expect(page.get_by_role("radio", name="5m", exact=True)).to_be_checked()
    assert serious_faults(page) == []

    page.get_by_role("tab", name="Trades").click()
    rows = page.get_by_role("table", name="Trades").locator("tbody tr")
    expect(rows.locator("td:first-child")).to_have_text(["▼9.99", "▲10.02", "▼9.99"])
    expect(rows.nth(1).get_by_role("img", name="Bought")).to_be_visible()


def test_a_wrong_book_is_never_shown_and_a_lost_node_greys_the_prices(visit, symbol, maker):
    place(maker, symbol, "buy 5 9.99")
    links, lies, is_cut = [], ["[999,6]"], []
    held, is_holding = [], []  # a correction within one frame would leave no stale book to see

    def relay(link):
        if is_cut:
            link.close()
            return
        links.append(link)
        link.connect_to_server().on_message(lambda text: forward(link, text))

    def forward(link, text):
        if is_holding:
            held.append((link, text))
        elif lies and lies[0] in text:
            is_holding.append(True)
            link.send(text.replace(lies.pop(), "[999,66]"))
        else:
            link.send(text)

    page = visit(path=f"#/trade/{symbol}", before=lambda new: new.route_web_socket("**/*", relay))
    book = page.get_by_role("grid")
    expect_rows(page, "Bids", "9.99 5 5")
    book.evaluate("""book => {
        window.seen = new Set();
        const note = () => seen.add(`${book.className}/${book.querySelector("td + td").innerText}`);
        new MutationObserver(note).observe(book, {subtree: true, attributes: true, characterData: true});
    }""")  # noqa: E501
    place(maker, symbol, "buy 1 9.99")
    expect(book).to_have_class(STALE)
    for link, text in held:
        link.send(text)
    is_holding.clear()
    expect_rows(page, "Bids", "9.99 6 6")
    assert page.evaluate("[...seen]") == ["stale/5", "/6"]

    is_cut.append(True)
    links[-1].close()
    for part in (book, page.locator(".market-last"), page.locator(".plot")):
        expect(part).to_have_class(STALE)
    place(maker, symbol, "buy 1 9.99")
    is_cut.clear()
    expect_rows(page, "Bids", "9.99 7 7")
    expect(book).not_to_have_class(STALE)


def test_own_orders_are_marked_and_moved_by_mouse_keys_and_finger(sign_in, symbol, people, maker):
    trader, wallet = people[2]
    place(maker, symbol, "buy 1 9", "sell 1 11", "sell 9 12")
    place(trader, symbol, "sell 1 9", "buy 1 11", "buy 5 10")
    page = sign_in(wallet=wallet, path=f"#/trade/{symbol}")
    expect(side(page, "Bids").get_by_title("Your orders here: 5")).to_contain_text("10.00")
    line = page.get_by_role("slider", name="Buy 5")
    expect(line).to_have_attribute("aria-valuetext", "10.00")
    assert serious_faults(page) == []

    number = trader.orders(symbol)[0].order
    line.hover()
    x, y = middle(line)
    page.mouse.down()
    page.mouse.move(x, y + 40)
    expect(line).not_to_have_attribute("aria-valuetext", "10.00")
    page.keyboard.press("Escape")
    page.mouse.up()
    expect(line).to_have_attribute("aria-valuetext", "10.00")
    assert trader.orders(symbol)[0].order == number

    line.hover()
    page.mouse.down()
    page.mouse.move(x, y + 40)
    expect(line).not_to_have_attribute("aria-valuetext", "10.00")
    dragged = int(line.get_attribute("aria-valuenow"))
    page.mouse.up()
    confirm_terms(page)
    assert wait_for_order(trader, symbol, lambda order: order.price < 1_000).price == dragged

    expect(line).to_have_attribute("aria-disabled", "false")
    for key in ("ArrowUp", "ArrowUp", "Enter"):
        line.press(key)
    assert wait_for_order(trader, symbol, lambda order: order.price > dragged).price == dragged + 2
    page.close()

    phone = sign_in(wallet=wallet, path=f"#/trade/{symbol}", screen=PHONE)
    line = phone.get_by_role("slider", name="Buy 5")
    expect(line).to_have_attribute("aria-valuenow", str(dragged + 2))
    assert min(line.bounding_box()[way] for way in ("width", "height")) >= 40
    x, y = middle(line)
    finger = phone.context.new_cdp_session(phone)
    for kind, heights in (("Start", [y]), ("Move", [y - 20]), ("Move", [y - 30]), ("End", [])):
        points = [{"x": x, "y": height} for height in heights]
        finger.send("Input.dispatchTouchEvent", {"type": f"touch{kind}", "touchPoints": points})
    confirm_terms(phone)
    assert wait_for_order(trader, symbol, lambda order: order.price > dragged + 2).size == 5
    expect(line).to_have_attribute("aria-disabled", "false")
    phone.get_by_role("button", name="Cancel: Buy 5").tap()
    expect(line).to_be_hidden()
    assert trader.orders(symbol) == []
    ask = side(phone, "Asks").get_by_role("button", name="12.00")
    assert ask.bounding_box()["height"] >= 40
    ask.tap()
    expect(phone.get_by_role("dialog").get_by_role("textbox", name="Price")).to_have_value("12.00")


def test_a_perpetual_market_shows_its_mark_exits_and_liquidations(cluster, sign_in, people, maker):
    market, (trader, wallet) = "XOM-PERP", people[2]
    page = sign_in(wallet=wallet, path=f"#/trade/{market}")
    expect(figure(page, "Mark")).to_have_text(re.compile(r"\d"))
    start = round(Decimal(figure(page, "Mark").inner_text()), 3)

    def at(percent):
        return f"{start * percent / 100:.5f}"

    try:
        steer(cluster.layout, {"XOM": at(100)})
        expect(figure(page, "Index")).to_have_text(at(100))
        expect(figure(page, "Funding")).to_have_text(re.compile(r"\d\.\d{4}% (1:)?\d\d:\d\d"))
        expect(page.locator(".market-state")).to_be_empty()
        maker.confirm(maker.perpetuals.add_margin("USD", "1000"))
        trader.confirm(trader.perpetuals.add_margin("USD", round(start * 11, 2)))
        trader.confirm(trader.perpetuals.set_leverage(market, 10))
        place(maker, market, f"sell 100 {at(100)}")
        place(trader, market, f"buy 100 {at(100)}")
        trader.confirm(trader.perpetuals.protect(market, take_profit=at(104), stop_loss=at(80)))
        page.get_by_role("button", name="Fit orders").click()
        expect(page.get_by_role("slider", name="Take-profit 100")).to_be_visible()
        stop = page.get_by_role("slider", name="Stop-loss 100")
        expect(stop).to_have_attribute("aria-valuetext", at(80))
        ticks = int(stop.get_attribute("aria-valuenow"))
        stop.press("ArrowDown")
        stop.press("Enter")
        expect(stop).to_have_attribute("aria-disabled", "false")
        assert min(order.trigger for order in trader.waiting_orders()) == ticks - 1

        steer(cluster.layout, {"XOM": at(96)})
        expect(figure(page, "Mark")).to_have_text(at(96))
        place(maker, market, f"buy 100 {at(93)}")
        steer(cluster.layout, {"XOM": at(93)})
        page.get_by_role("tab", name="Trades").click()
        expect(
            page.get_by_role("table", name="Trades").get_by_title("Liquidation").first
        ).to_be_visible()

        steer(cluster.layout, {"XOM": at(110)})
        expect(page.locator(".market-state")).to_contain_text("Halted The market is halted")
    finally:
        steer(cluster.layout, {"XOM": None})
