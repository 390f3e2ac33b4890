"""Paying another account from the page."""

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, serious_faults
from tests.page.test_liquidity import field, free
from tests.page.test_money import open_account
from tests.page.trading import fact, press
from tests.page.wallet import funded


@pytest.fixture
def page(cluster, sign_in):
    return sign_in(wallet=funded(cluster.layout, {"USD": 100}), path="#/explorer", screen=PHONE)


def dollars(trader, address):
    return free(trader, bytes.fromhex(address[2:]), "USD")


def open_send(page):
    press(dialog := open_account(page), "Send")
    return dialog


def review(dialog, to, amount):
    field(dialog, "To").fill(to)
    field(dialog, "Amount").fill(amount)
    press(dialog, "Review")


def test_a_name_is_paid_after_a_review_and_max_sends_the_rest(page, bob):
    dialog, address = open_send(page), bob.wallet.address.lower()
    before = dollars(bob, address)
    mistakes = {
        "nobody": "Nobody has the name",
        "0x12": "copy the whole address",
        "0x" + "12" * 20: "has no account",
        page.wallet.address: "your own account",
    }
    for to, problem in mistakes.items():
        review(dialog, to, "1")
        expect(dialog.get_by_role("alert")).to_contain_text(problem)
    review(dialog, " @Bob ", "12,5")
    expect(dialog).to_contain_text(f"12.5 USDto @bob{address}")
    assert serious_faults(page) == []
    press(dialog, "Confirm and send")
    press(dialog, "Make another payment")

    expect(dialog).to_contain_text("Available 87.50 USD")
    field(dialog, "To").fill(address)
    for name in ("Max USD", "Review", "Confirm and send"):
        press(dialog, name)
    dialog.get_by_role("link", name="View in the explorer").click()
    expect(fact(page, "State")).to_contain_text("Executed")
    assert dollars(bob, address) == before + 100


def test_a_payment_that_cannot_be_stored_is_not_sent(page, bob):
    review(dialog := open_send(page), "bob", "30")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('full') } }")
    press(dialog, "Confirm and send")
    expect(dialog.get_by_role("alert")).to_contain_text("cannot store the payment")
    assert dollars(bob, page.wallet.address) == 100
