"""The page follows a proposal from the vote until its values are in force."""

from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from tests.features.tokens.journey import operators
from tests.page.browser import WAIT_MS
from tests.page.staking.screens import check_both_screens
from tests.page.trading import Form, cell, fact, open_view, press, rows, show
from tests.waiting import wait_until

EPOCH_S = 86_400
TEXT = "Gas costs <b>more</b> now.\nSee https://example.org/"
CHANGES = {"taker_fee:XOM-USD": "0.9%", "maker_fee:XOM-USD": "0.8%", "payout_fee:USD": "0.7"}
POLLING_MS = 3 * WAIT_MS  # the page looks for changes only now and then


def inflate_payout_fees(route):
    listed = route.fetch().json()
    for one in listed["parameters"]:
        if (one["name"], one["subject"]) == ("payout_fee", "USD"):
            one["value"] = 9_000_000
    route.fulfill(json=listed)


def order_fee(page):
    form = Form(page)
    form.choose("Limit")
    form.fill(price="1", size="1000")
    return fact(form.element, "Fee")


def payout_fee(page):
    show(page, "Balances")
    press(page, "Withdraw USD")
    return page.get_by_role("dialog").locator("dt:has-text('Fee') + dd")


def read_and_discuss(page):
    proposal = page.get_by_role("region", name="Proposal 1")
    expect(proposal).to_contain_text("0.00% of the power supports it")
    expect(proposal.locator("figure bdi")).to_have_text(TEXT)
    changes = rows(page, "Changes of proposal 1")
    expect(cell(changes, "Proposed")).to_have_text(["0.9%", "0.8%", "0.7 USD"])
    page.get_by_label("Search").fill("taker xom-usd")
    expect(rows(page, "Parameters")).to_have_count(1)
    check_both_screens(page, "proposals-open")
    page.get_by_role("link", name="Discussion of proposal 1").click()
    page.get_by_role("textbox", name="Message").fill("Why so much?")
    page.keyboard.press("Enter")
    expect(page.locator(".messages")).to_contain_text("Why so much?")


def test_a_trader_is_warned_of_a_change_and_then_pays_the_new_fees(node, cluster, sign_in):
    with Trader.connect(node.url, operators(cluster.layout.root)[0]) as operator:
        operator.confirm(operator.authorize(Scope.STAKE))
        operator.confirm(operator.governance.propose(TEXT, CHANGES))
        page = sign_in(path="#/proposals")
        read_and_discuss(page)

        operator.confirm(operator.governance.accept(1))
        page.reload()
        expect(page.get_by_role("main")).to_contain_text("Accepted. It applies no sooner than")
        pending = page.get_by_role("complementary", name="Pending changes")
        expect(pending).to_contain_text("XOM-USD taker fee to 0.9%")
        check_both_screens(page, "proposal-accepted")
        open_view(page, "Trade")
        fee = order_fee(page)
        expect(fee).not_to_contain_text("8.00")
        expect(pending).to_be_visible()

        node.advance(EPOCH_S, step=EPOCH_S / 4)
        wait_until(lambda: operator.status().parameters_height)
    expect(fee).to_contain_text("8.00", timeout=POLLING_MS)
    expect(pending).to_be_hidden()
    expect(payout_fee(page)).to_have_text("0.7 USD", timeout=POLLING_MS)

    page.route("**/v1/parameters*", inflate_payout_fees)
    with page.expect_response("**/signed-proof*"):
        page.reload()
    expect(order_fee(page)).to_contain_text("8.00")
    expect(payout_fee(page)).not_to_have_text("9 USD")
    page.unroute_all(behavior="ignoreErrors")
