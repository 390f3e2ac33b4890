"""The ladder shows only a book that the validators have."""

import re
import secrets

import pytest
from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from tests.client.terms.trusting import accept_any
from tests.page.wallet import funded

STALE = re.compile("stale")


@pytest.fixture
def maker(cluster):
    wallet = Wallet.from_hex(funded(cluster.layout).secret)
    with Trader.connect(cluster.state.nodes[0].api, wallet, approve_terms=accept_any) as trader:
        trader.confirm(trader.authorize())
        yield trader


@pytest.fixture
def symbol(maker):
    """A new spot market, in which nobody else trades."""
    name = f"XOM-USD{10_000 + secrets.randbelow(90_000)}"
    maker.confirm(maker.listings.open_market(name, price_step="0.01", size_step="1"))
    maker.markets()
    return name


def place(trader, market, *orders):
    """Orders such as "buy 5 9.98", in one envelope."""
    trader.confirm(trader.batch([trader.order(market, *order.split()) for order in orders]))


def side(page, name):
    return page.get_by_role("rowgroup", name=name)


def expect_rows(page, name, *rows):
    """A side of the ladder from top to bottom, each row as "price size total"."""
    expect(side(page, name).get_by_role("button")).to_have_text(" ".join(rows).split())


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
