"""The pages about the network and about a portfolio show what the nodes and the command say."""

import csv
import re
import subprocess
import sys
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import expect

from outcry import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope
from tests.page.browser import PHONE, serious_faults
from tests.page.wallet import WAIT_S, BrowserWallet, funded_many
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster

SPOT, PERPETUAL = "XOM-USD", "ETH-PERP"


def read(cluster, path):
    return httpx.get(cluster.state.nodes[0].api + path, timeout=WAIT_S, trust_env=False).json()


def table(within, name):
    return within.get_by_role("table", name=name, exact=True).locator("tbody tr")


def cell(rows, title):
    return rows.locator(f'[data-title="{title}"]')


def fits(page):
    return page.locator("main").evaluate("main => main.scrollWidth <= main.clientWidth")


def watch(page, address):
    page.get_by_role("button", name="Choose an account").click()
    page.get_by_label("Address or name").fill(address)
    page.get_by_role("button", name="Watch", exact=True).click()


def buy(cluster, buyer, seller, market, size, usual):
    """Make a trade near `usual` ticks, whatever others have left in the book."""
    book = read(cluster, f"/v1/markets/{market}/book")
    best = max([price for price, _ in book["bids"][:1] + book["asks"][:1]], default=usual)
    price = buyer.grid(market).price_text(best + best // 200)
    seller.confirm(seller.sell(market, size, price))
    buyer.confirm(buyer.buy(market, size, price))
    for trader in (buyer, seller):
        trader.confirm(trader.cancel_all())


def good_mark(cluster):
    market = read(cluster, f"/v1/perpetuals/{PERPETUAL}")
    return market["state"] == "good" and market["mark"]


def with_history(cluster):
    """The address of an owner who has withdrawn, bought tokens, and holds a position."""
    node, wallets = cluster.state.nodes[0].api, funded_many(cluster.layout, 2)
    with (
        Trader.connect(node, Wallet.from_hex(wallets[0].secret)) as owner,
        Trader.connect(node, Wallet.from_hex(wallets[1].secret)) as other,
    ):
        for trader in (owner, other):
            trader.confirm(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW))
            trader.confirm(trader.perpetuals.add_margin("USD", "5000"))
        owner.confirm(owner.withdraw("USD", "123.45"))
        buy(cluster, owner, other, SPOT, "10", 10_000)
        buy(cluster, owner, other, PERPETUAL, "0.01", wait_until(lambda: good_mark(cluster)))
    return wallets[0].address


def test_the_network_shows_its_validators_blocks_and_fees(cluster, visit):
    page = visit(path="#/network")
    listing = read(cluster, "/v1/validators")["in_force"]
    validators = table(page, "Validators")
    expect(cell(validators, "Validator")).to_have_text([one["name"] for one in listing])
    expect(cell(validators.first, "Power")).to_have_text(re.compile(r"^\d\d\.\d%$"))
    expect(cell(validators.first, "Blocks led")).to_have_text(re.compile(r"\d of \d"))

    newest = cell(table(page, "Newest blocks").first, "Height")
    expect(newest).not_to_have_text(newest.inner_text())
    fees = page.get_by_role("list", name="Recipients of the fees")
    shares = re.findall(r"([\d.]+)%", fees.inner_text())
    assert abs(sum(map(float, shares)) - 100) < 0.5
    assert shares[0] == max(shares, key=float)
    takeover = page.get_by_role("region", name="Cost of a takeover")
    expect(takeover).to_contain_text(re.compile(r"third of the power[\d\s.]+XOM.*vault.*\d USD"))
    insurance = page.get_by_role("region", name="Insurance")
    expect(insurance.get_by_title(read(cluster, "/v1/insurance")["address"])).to_be_visible()
    assert serious_faults(page) == []

    validators.get_by_role("link", name="v0").click()
    duties = table(page, "Duties")
    told = read(cluster, "/v1/validators/v0/score")["duties"]
    expect(cell(duties, "Weight")).to_have_text([str(duty["weight"]) for duty in told])
    page.go_back()
    expect(validators.first).to_be_visible()
    page.set_viewport_size(PHONE["viewport"])
    assert fits(page)


def test_a_portfolio_shows_a_history_and_downloads_what_the_command_exports(cluster, visit):
    address = with_history(cluster)
    page = visit(path="#/portfolio")
    watch(page, address)
    expect(page.get_by_role("img", name=re.compile(r"^Chart of \d+ values"))).to_be_visible()
    holdings = table(page, "Holdings")
    expect(cell(holdings.filter(has_text="XOM"), "Amount")).to_have_text("100\u202f009.98 XOM")
    expect(cell(holdings.filter(has_text="Margin cash"), "Value")).to_have_text(
        re.compile("^(4\u202f99|5\u202f00)")
    )
    expect(cell(table(page, "Positions"), "Size")).to_have_text("Long 0.010")
    expect(page.get_by_role("region", name="Risk")).to_contain_text("Healthy")
    expect(page.get_by_role("region", name="Fees")).to_contain_text("0.02 XOM")
    markets = cell(table(page, "Trades"), "Market")
    expect(markets.first).to_have_text(PERPETUAL)
    expect(markets.last).to_have_text(SPOT)
    assert serious_faults(page) == []

    path = f"/v1/accounts/{address}/withdrawals"
    wait_until(
        lambda: [one for one in read(cluster, path)["withdrawals"] if one["state"] == "paid"]
    )
    page.get_by_role("tab", name="Withdrawals").click()
    expect(table(page, "Withdrawals")).to_contain_text(re.compile("Paid123.45 USD"))
    page.get_by_role("button", name="Download CSV").click()
    with page.expect_download() as download:
        page.get_by_role("button", name="Download", exact=True).click()
    saved = settled(download.value.path().read_text())
    where = ["--node", cluster.state.nodes[0].api, "--evm", cluster.state.evm]
    command = [Path(sys.executable).with_name("outcry"), "export", address, *where]
    exported = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert saved == settled(exported)
    assert {line[2] for line in saved} == {"type", "deposit", "withdrawal", "trade", "futures fee"}
    page.keyboard.press("Escape")
    page.set_viewport_size(PHONE["viewport"])
    wait_until(lambda: fits(page))

    page.get_by_role("link", name="Explorer").click()
    expect(table(page, "Rollup blocks").filter(has_text="Final").first).to_be_visible()


def settled(text):
    """The lines of a table but those of funding and open positions, which go on."""
    return [
        line
        for line in csv.reader(text.splitlines())
        if not line[2].startswith(("funding", "unrealised"))
    ]


def test_an_address_without_a_deposit_has_no_portfolio(cluster, visit):
    page = visit(path="#/portfolio", screen=PHONE)
    watch(page, BrowserWallet(cluster.layout).address)
    expect(page.get_by_text("This address has no account yet")).to_be_visible()


def test_a_visitor_is_told_that_the_network_has_a_successor(visit):
    def answer(route):
        route.fulfill(json=route.fetch().json() | {"ends_ms": 1_800_000_000_000})

    page = visit(before=lambda new: new.route("**/v1/status*", answer))
    expect(page.get_by_role("region", name="Notices")).to_contain_text("Jan 15 2027")
    page.unroute_all(behavior="wait")


def test_the_page_starts_although_its_first_request_is_never_answered(visit):
    page = visit(before=lambda new: new.route("**/start.json", lambda _: None, times=1))
    expect(page.get_by_role("banner")).to_be_visible()
