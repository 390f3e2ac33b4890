"""The page lists validators, delegates and unbonds."""

import json

from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.staking.types.delegation import SetCommission
from outcry.node.keys import create_keys
from outcry.testing import local_node
from tests.page.staking.screens import check_both_screens
from tests.page.trading import cell, open_view, press, rows
from tests.page.wallet import funded

ATTESTERS = 25  # with the founder, one more than a page has


def register_attester(node, name, stake):
    with Trader.connect(node.url, node.wallet(XOM=stake + 10)) as operator:
        operator.confirm(operator.authorize(Scope.STAKE))
        keys = create_keys().prove(operator.network, operator.address, name, "")
        operator.confirm(operator.validators.join(keys, stake))
        if name == "home-07":
            operator.confirm(operator.batch([SetCommission(250_000)]))


def confirm(page, button, amount):
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Amount").fill(amount)
    press(dialog, button)
    expect(dialog).to_be_hidden()


def signed_scopes(wallet):
    typed = [json.loads(asked[1]) for method, asked in wallet.prompts if "signTypedData" in method]
    return [one["message"]["scope"] for one in typed]


def test_validators_are_paged_sorted_and_searched(visit):
    with local_node() as node:
        for number in range(ATTESTERS):
            register_attester(node, f"home-{number:02}", 1_000 + number)
        page = visit(url=node.url, path="/#/staking")
        listed, search = rows(page, "Validators"), page.get_by_label("Search")
        expect(page.get_by_text("1 to 25 of 26")).to_be_visible()
        expect(cell(listed.first, "Role")).to_have_text("Voter, 100.0% of the power")
        check_both_screens(page, "staking-many")
        press(page, "Next")
        expect(listed.get_by_role("link")).to_have_text(["home-00"])
        page.get_by_label("Sort by").select_option("name")
        expect(listed.nth(1)).to_contain_text("home-01")
        search.fill("ME-07")
        expect(listed).to_have_count(1)
        expect(listed).to_contain_text("Its commission rises to 25.00%")
        search.fill("no such/name")
        expect(page.get_by_text("No validator matches.")).to_be_visible()
        search.fill("")
        page.get_by_role("radio", name="Voters").check()
        expect(listed.get_by_role("link")).to_have_text(["v0"])
        page.close()


def test_a_trader_delegates_and_unbonds_with_a_key_that_can_do_nothing_else(cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"XOM": 500}), path="#/staking")
    dialog, own = page.get_by_role("dialog"), rows(page, "Your delegations")
    press(page, "Delegate to v0")
    expect(dialog).to_contain_text("You can lose this stake")
    expect(dialog).to_contain_text("days. Meanwhile it earns nothing")
    dialog.get_by_label("Amount").fill("99")
    expect(dialog).to_contain_text("at least 100 XOM")
    check_both_screens(page, "dialog-delegate")
    confirm(page, "Delegate", "500")  # which leaves nothing for the bond of a seal
    expect(cell(own, "Delegated")).to_contain_text("500 XOM")

    press(page, "Unbond from v0")
    confirm(page, "Unbond", "150")
    expect(cell(own, "Unbonding")).to_contain_text("150 XOM Free in epoch")
    trading = Scope.TRADE | Scope.TRANSFER | Scope.CHAT
    assert signed_scopes(page.wallet) == [trading, Scope.STAKE, Scope.STAKE]
    check_both_screens(page, "staking-own")

    open_view(page, "Portfolio")
    holdings = rows(page, "Holdings", "Delegation")
    expect(cell(holdings, "Amount")).to_have_text(["350 XOM", "150 XOM"])
    press(page, "Download CSV")
    with page.expect_download() as download:
        press(page, "Download")
    ledger = download.value.path().read_text()
    assert "stake delegated" in ledger
    assert "opening balance" not in ledger


def test_withdrawing_everything_unbonds_the_delegations(cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"XOM": 200}), path="#/staking")
    press(page, "Delegate to v0")
    confirm(page, "Delegate", "200")
    open_view(page, "Portfolio")
    press(page, "Withdraw everything")
    expect(page.get_by_role("dialog")).to_contain_text("Unbond your delegations")
    press(page, "Confirm and withdraw")
    expect(page.get_by_role("dialog")).to_contain_text("Delegation: unbonding")
