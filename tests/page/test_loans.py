"""The page of loans shows what the SDK has done, and gives nothing of a viewing key away."""

import re
from decimal import Decimal
from urllib.parse import parse_qs, urlsplit

from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.steering import steer
from outcry.exchange.envelope import Scope
from tests.page.browser import PHONE, fits
from tests.page.test_pages import read
from tests.page.trading import cell, fact, number, press, rows
from tests.page.wallet import funded
from tests.waiting import wait_until

PATH = "#/loans"
STEP = Decimal("0.95")  # of a falling price; a larger step would halt its market


def card(page, name):
    return page.get_by_role("region", name=name, exact=True)


def show_positions(page, key):
    page.get_by_label("Viewing key").fill(key)
    page.get_by_label("Viewing key").press("Enter")


def bid(page, amount, discount):
    form = card(page, "Your bid for BTC")
    form.get_by_label("Amount").fill(amount)
    form.get_by_label("Discount").fill(discount)
    form.get_by_label("Discount").press("Enter")


def hold_price(cluster, part=1):
    """Let BTC stand at a part of its price; that in dollars."""

    def dollars():
        told = read(cluster, "/v1/perpetuals/BTC-PERP")
        pledge = read(cluster, "/v1/loans")["pledges"][0]
        return told["state"] == "good" and Decimal(pledge["price"]) * 100 / 2**32

    wanted = round(wait_until(dollars) * part)
    steer(cluster.layout, {"BTC": str(wanted)})
    wait_until(lambda: abs(dollars() - wanted) < wanted / 100)
    return wanted


def test_a_position_is_followed_until_a_bid_buys_what_is_seized_of_it(cluster, sign_in):
    wallet = funded(cluster.layout, {"USD": 100_000, "BTC": 2})
    page, asked = sign_in(wallet=wallet, path=PATH), []
    page.on("request", lambda sent: asked.append(f"{sent.url} {sent.post_data_buffer}"))
    owner = Wallet.from_hex(wallet.secret)
    with Trader.connect(cluster.state.nodes[-1].api, owner) as trader:
        trader.confirm(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW))
        trader.confirm(trader.shield("USD", "20000"))
        trader.confirm(trader.shield("BTC", "1"))
        purse = trader.notes.wallet(owner)
        key = purse.viewing_key
        show_positions(page, key)
        purse.lend("10000")
        expect(card(page, "Your positions")).to_contain_text("This key has no position")
        purse.open_position()
        pledge = round(2_000 / Decimal("0.68") / hold_price(cluster), 5)
        purse.pledge("BTC", str(pledge))
        position = card(page, "Position 1")
        expect(fact(position, "Collateral")).to_have_text(f"{pledge.normalize()} BTC")

        plan = card(page, "Lend or borrow")
        plan.get_by_label("What you want to do").select_option("Borrow")
        plan.get_by_label("Amount").fill("2000")
        expect(plan.locator("code")).to_contain_text(
            "outcry loan borrow 2000 USD --position 1 --node"
        )
        purse.borrow("2000")
        health = f"{purse.positions()[0].health_percent}%"
    expect(fact(position, "Health")).to_have_text(health)
    expect(plan.get_by_role("alert")).to_contain_text("above 70%")
    expect(fact(card(page, "Lenders"), "Free")).to_contain_text("8\u202f000.00 USD")
    assert 14 <= Decimal(fact(position, "Liquidated if prices fall by").inner_text()[:-1]) <= 16

    bids = rows(page, "Bids for seized collateral", "yours")
    bid(page, "9", "3")
    expect(card(page, "Your bid for BTC")).to_contain_text("A bid has 10 USD or more")
    bid(page, "500", "3")
    expect(cell(bids, "Discount")).to_have_text("3%")
    expect(card(page, "Your bid for BTC").get_by_label("Amount")).to_be_empty()
    bid(page, "5000", "2,5")
    expect(cell(bids, "Discount")).to_have_text("2.5%")

    hold_price(cluster, STEP)
    hold_price(cluster, STEP)
    expect(position.get_by_role("alert")).to_contain_text("Health is low")
    hold_price(cluster, STEP)
    hold_price(cluster, STEP)
    steer(cluster.layout, {"BTC": None})
    expect(page.get_by_text(re.compile("Your bid has bought [0-9.]+ BTC for"))).to_be_visible()
    expect(fact(position, "Liquidations so far")).to_have_text("1")
    expect(fact(position, "Health")).to_have_text("no debt")
    newest = rows(page, "Liquidation rounds").first
    expect(cell(newest, "Positions")).to_have_text("1 disclosed")
    expect(cell(newest, "Sale")).to_contain_text("for a claim of 2\u202f000.0")
    assert number(fact(position, "Collateral")) + number(cell(newest, "Seized")) == pledge
    page.set_viewport_size(PHONE["viewport"])
    assert fits(page)
    press(page, "End bid")
    expect(bids).to_have_count(0)

    stored = page.evaluate("JSON.stringify([localStorage, sessionStorage, location.href])")
    assert not any(key[-20:] in text for text in (*asked, stored, page.content()))
    pages = [parse_qs(urlsplit(one.split()[0]).query) for one in asked if "/pool/entries" in one]
    assert {query["limit"][0] for query in pages} == {"2000"}
    press(page, "Forget the key")
    expect(page.get_by_label("Viewing key")).to_be_focused()
    expect(position).to_be_hidden()
