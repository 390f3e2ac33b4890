"""The page opens outcome markets, trades in them, and shows how they pay out."""

import time
from datetime import UTC, datetime

import pytest
from playwright.sync_api import expect

from outcry.devnet.cluster import Cluster
from outcry.exchange.types.actions import Lifetime, Side
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.types.actions import VoidFeeds
from outcry.features.outcomes.types.actions import PlaceOutcome, SetOutcomeAccess
from outcry.testing import local_node
from tests.features.feeds.world import MATCH
from tests.features.outcomes import local
from tests.page.trading import cell, confirm_terms, fact, open_view, press, rows, show
from tests.page.wallet import funded

TITLE = "<b>Frost</b> in Berlin"
TIMES = {"closes_ms": 3_600_000, "at_ms": 3_700_000, "deadline_ms": 3_800_000}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("network"), vault=True) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(node):
    return Cluster(node.log.parents[2])


def choose(page, *options):
    for option in options:
        page.get_by_role("radio", name=option, exact=True).check()


def order(page, verb, size, price, *, is_first=False):
    choose(page, *verb.split())
    page.get_by_role("textbox", name="Price").fill(price)
    page.get_by_role("textbox", name="Contracts").fill(size)
    press(page, verb)
    if is_first:
        expect(fact(page.get_by_role("dialog"), "Question")).to_contain_text(TITLE)
        confirm_terms(page)
    expect(page.get_by_role("textbox", name="Contracts")).to_have_value("")


def open_markets(page, node):
    """Markets 1 to 3: on a negative number, a choice and an index."""
    dialog, listed = page.get_by_role("dialog"), rows(page, "Markets")

    def confirm(question):
        press(dialog, "Open the market")
        expect(dialog).to_be_hidden()
        expect(listed.first).to_contain_text(question)

    press(page, "Open a market")
    dialog.get_by_label("Feed", exact=True).select_option(label=f"1. {TITLE}")
    dialog.get_by_label("Yes if above").fill("-2.5")
    confirm(f"{TITLE}: above -2.5 °C?")
    press(page, "Open a market")
    dialog.get_by_label("Yes if it is").select_option(label="draw")
    confirm("A match: draw?")
    press(page, "Open a market")
    choose(dialog, "On an index")
    dialog.get_by_label("Yes if above").fill("70000")
    tomorrow = datetime.fromtimestamp(node.time_ms / 1_000 + 86_400, UTC)
    dialog.get_by_label("Local time").fill(f"{tomorrow:%Y-%m-%dT%H:%M}")
    confirm("above 70000")
    expect(page.get_by_text("300.00 USD in bonds")).to_be_visible()


def trade(page):
    """Buy 30 No from a bid for Yes, and leave a bid for 10 more."""
    expect(rows(page, "Bids", "0.60", "50")).to_be_visible()
    choose(page, "No")
    expect(rows(page, "Asks", "0.40", "50")).to_be_visible()
    page.get_by_role("textbox", name="Contracts").fill("30")
    expect(fact(page, "Total cost, at most")).to_have_text("12.03 USD")
    expect(fact(page, "Payout if No")).to_have_text("30.00 USD")
    expect(page.get_by_text("either side pays one half: 0.50 USD")).to_be_visible()
    order(page, "Buy No", "30", "0.40", is_first=True)
    expect(cell(rows(page, "Positions"), "No")).to_have_text("30")
    expect(rows(page, "Trades", "0.60", "30")).to_be_visible()
    order(page, "Buy No", "10", "0.20")


def chat(page, node):
    local.advance_to(node, int(time.time() * 1_000))  # a message has the browser's time
    page.get_by_role("region", name="Chat").get_by_role("textbox").fill("It will be cold")
    page.keyboard.press("Enter")
    expect(page.locator(".messages").get_by_text("It will be cold")).to_be_visible()


def sell_without_access(page, operator):
    local.send(operator, SetOutcomeAccess(True, ClaimRequirement(18, [], [])))
    expect(fact(page, "Minimum age")).to_have_text("18")
    page.get_by_role("textbox", name="Contracts").fill("1")
    expect(page.get_by_text("Your account has no such claim")).to_be_visible()
    local.send(operator, SetOutcomeAccess(False, None))
    expect(page.get_by_text("so you can only sell")).to_be_visible()
    expect(page.get_by_role("button", name="Buy No")).to_be_disabled()
    order(page, "Sell No", "10", "0.90")
    expect(fact(page, "You can sell")).to_have_text("20")
    show(page, "Orders")
    rows(page, "Orders", "Sell No").get_by_role("button", name="Cancel").click()
    expect(fact(page, "You can sell")).to_have_text("30")


def look_at_portfolio(page):
    open_view(page, "Portfolio")
    expect(rows(page, "Holdings", "Outcome contracts")).to_be_visible()
    press(page, "Withdraw everything")
    expect(page.get_by_role("dialog")).to_contain_text("Cancel the orders in outcome markets")
    page.keyboard.press("Escape")
    page.go_back()


def test_a_trader_opens_markets_trades_and_is_paid(node, cluster, sign_in):
    frost = local.add_feed(node, title=TITLE, unit="°C", **TIMES)
    match = local.add_feed(node, MATCH, **TIMES)
    page = sign_in(wallet=funded(cluster.layout, {"USD": 1_000}))
    open_view(page, "Earn", "Outcomes")
    open_markets(page, node)
    with local.trader_of(node) as maker:
        local.send(maker, PlaceOutcome(1, Side.BUY, "yes", 60, 50, Lifetime.GTC))
    page.get_by_role("link", name=TITLE).click()
    trade(page)
    chat(page, node)
    with local.trader_of(node, local.operator_wallet(node)) as operator:
        sell_without_access(page, operator)
        local.send(operator, VoidFeeds([match]))
    look_at_portfolio(page)

    local.decide(node, frost, -31)
    expect(page.get_by_text("The result is -3.1 °C. Each No pays 1.00 USD")).to_be_visible()
    local.next_stage(node, frost)
    expect(page.get_by_text("All holders have been paid")).to_be_visible()
    show(page, "History")
    expect(cell(rows(page, "History"), "Amount")).to_have_text(["+30.00 USD", "-12.00 USD"])
    expect(cell(rows(page, "History").last, "Fee")).to_have_text("0.03 USD")
    page.get_by_role("link", name="All outcome markets").click()
    choose(page, "Paid out")
    rows(page, "Markets", "Void").get_by_role("link").click()
    expect(page.get_by_text("Each contract of either side pays 0.50 USD")).to_be_visible()
    page.evaluate("location.hash = '#/outcomes/99'")
    expect(page.get_by_text("This node knows no such market")).to_be_visible()
