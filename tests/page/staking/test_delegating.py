"""The page lists validators, delegates and unbonds."""

import json

from playwright.sync_api import expect

from outcry.exchange.types.scopes import Scope
from tests.page.staking.screens import check_both_screens
from tests.page.trading import cell, open_view, press, rows
from tests.page.wallet import funded


def confirm(page, button, amount):
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Amount").fill(amount)
    press(dialog, button)
    expect(dialog).to_be_hidden()


def signed_scopes(wallet):
    typed = [json.loads(asked[1]) for method, asked in wallet.prompts if "signTypedData" in method]
    return [one["message"]["scope"] for one in typed]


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
