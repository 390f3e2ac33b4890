"""The Portfolio page has the SDK's total, and asks sparingly for what needs history."""

from eth_account import Account
from playwright.sync_api import expect

from tests.page.browser import PHONE, serious_faults
from tests.page.notes.test_private_money import import_key
from tests.page.test_pages import fits
from tests.page.trading import cell, fact, rows
from tests.page.wallet import BrowserWallet
from tests.people import person
from tests.waiting import wait_until

CENT = 10**4
WITHOUT_LONG_TIMERS = """() => {
    const set = setTimeout;
    window.setTimeout = (work, ms) => (ms >= 60000 ? 0 : set(work, ms));
}"""


def test_the_total_names_what_it_leaves_out_and_gains_the_private_wallet(node, cluster, sign_in):
    def shows(holdings):
        digits = filter(str.isdigit, fact(page, "Total value").inner_text())
        return int("".join(digits)) == holdings.total // CENT

    parts = person.orders, person.pools, person.notes, person.funds, person.loans, person.escrow
    with person.invested(node, *parts) as ann:
        wallet = BrowserWallet(cluster.layout)
        wallet.key = Account.from_key(ann.wallet.evm.secret)
        page = sign_in(wallet=wallet, path="#/portfolio")
        wait_until(lambda: shows(ann.holdings(ann.address)))
        expect(page.get_by_text("Not in the total")).to_contain_text("XOM, which has no price")
        expect(rows(page, "Holdings", "Escrow")).to_contain_text("Locked until")

        page.get_by_role("link", name="Unlock your private wallet").click()
        import_key(page, ann).go_back()
        expect(cell(rows(page, "Holdings", "position 1 debt"), "Value")).to_have_text("-200.00 USD")
        wait_until(lambda: shows(ann.holdings()))
        assert serious_faults(page) == []
        page.set_viewport_size(PHONE["viewport"])
        wait_until(lambda: fits(page))


def test_risk_and_pnl_are_read_again_only_when_the_amounts_change(node, sign_in):
    def counts():
        costly = [url for url in asked if "pnl_days=0" not in url]
        return [sum(path in url for url in costly) for path in ("/risk", "/holdings")]

    def wait_for_polls(count):
        for _ in range(count):
            page.wait_for_event("request", lambda request: "pnl_days=0" in request.url)

    page, asked = sign_in(), []
    page.on("request", lambda request: asked.append(request.url))
    page.evaluate(WITHOUT_LONG_TIMERS)
    page.evaluate("location.hash = '#/portfolio'")
    wait_for_polls(3)
    assert counts() == [1, 1]
    with page.expect_request(lambda request: "/risk" in request.url):
        node.deposit(page.wallet.address, USD=1)
    wait_for_polls(1)
    assert counts() == [2, 2]
