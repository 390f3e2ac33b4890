"""Accounts that have code, as their owners meet the page."""

import pytest
from playwright.sync_api import expect

from tests.page.test_money import ROLLUP_MS, SEND, USD, dollars_on_chain, expect_free
from tests.page.trading import Form, press
from tests.page.wallet import NAME, funded, install
from tests.page.wallets.accounts import SafeWallet


def connected(visit, wallet):
    page = visit(before=lambda page: install(page, wallet))
    press(page.get_by_role("banner"), "Connect")
    press(page.get_by_role("dialog"), NAME)
    return page, page.get_by_role("dialog")


def withdraw(dialog, amount):
    dialog.get_by_label("Amount").fill(amount)
    press(dialog, "Withdraw USD")


def expect_arrival(page, amount):
    arrived = page.get_by_text(f"Your withdrawal of {amount} USD has reached your wallet.")
    expect(arrived).to_be_attached(timeout=ROLLUP_MS)


def test_a_safe_deposits_and_withdraws_and_is_asked_for_no_signature(cluster, visit):
    safe = SafeWallet(cluster.layout)
    page, dialog = connected(visit, safe)
    expect(dialog).to_contain_text("it cannot trade or chat")
    press(dialog, "Deposit")
    press(dialog, "Get test tokens")
    dialog.get_by_label("Amount").fill("100")
    press(dialog, "Deposit USD")
    press(dialog, "Back to trading")
    expect(Form(page).send).to_have_text("A contract cannot trade here")
    expect(page.get_by_text("Enable trading")).to_have_count(0)

    safe.is_waiting = True
    press(page.get_by_role("banner"), "Withdraw")
    withdraw(dialog, "70")
    expect(dialog).to_contain_text("Transaction")
    page.reload()
    press(page.get_by_role("banner"), "Withdraw")
    press(dialog, "Make another withdrawal")
    withdraw(dialog, "70")
    expect(dialog).to_contain_text("is still under way, so no second one was made")
    withdraw(dialog, "60")  # more than the first one leaves
    expect(dialog.get_by_role("button", name="Copy Transaction")).to_have_count(2)
    safe.execute()
    expect_arrival(page, "70")
    expect(dialog).to_contain_text("It leaves your balance (failed)")
    page.keyboard.press("Escape")
    expect_free(page, "USD", "30")
    assert dollars_on_chain(cluster, safe) == 9_970 * USD
    assert safe.asked() == ["eth_requestAccounts", SEND, SEND, SEND, SEND]


@pytest.mark.long
def test_a_contract_that_is_not_deployed_is_known_by_its_signature(cluster, visit, monkeypatch):
    wallet = funded(cluster.layout, {"USD": 7})
    monkeypatch.setattr(wallet, "_sign", lambda *_: "0x" + "6492" * 160)
    _, dialog = connected(visit, wallet)
    press(dialog, "Withdraw")
    expect(dialog).to_contain_text("it asks through the vault")
