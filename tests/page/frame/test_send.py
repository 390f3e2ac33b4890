"""Paying another account from the page."""

import re

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE
from tests.page.test_liquidity import field, free
from tests.page.test_money import open_account
from tests.page.trading import press
from tests.page.wallet import funded

SUBMISSIONS = re.compile(r"/v1/envelopes(\?|$)")
HAS_PAYMENT = "Object.keys(localStorage).some((key) => key.startsWith('outcry.payment.'))"
REFUSAL = {"error": {"code": "E105", "message": "the balance is too low", "next": "deposit"}}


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


def test_a_retry_after_a_false_refusal_and_a_reload_sends_the_same_bytes(page, bob):
    sent = []

    def refuse_once(route):
        if not page.evaluate(HAS_PAYMENT):  # the key's authorization
            return route.continue_()
        sent.append(route.request.post_data)
        return route.fulfill(status=400, json=REFUSAL) if len(sent) == 1 else route.continue_()

    page.route(SUBMISSIONS, refuse_once)
    review(dialog := open_send(page), "bob", "30")
    press(dialog, "Confirm and send")
    expect(dialog).to_contain_text("may still be executed")
    page.reload()
    press(open_send(page), "Try again")
    expect(dialog).to_contain_text("The recipient has the money")
    assert len(sent) > len(set(sent)) == 1
    assert dollars(bob, page.wallet.address) == 70


def test_a_payment_that_cannot_be_stored_is_not_sent(page, bob):
    review(dialog := open_send(page), "bob", "30")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('full') } }")
    press(dialog, "Confirm and send")
    expect(dialog.get_by_role("alert")).to_contain_text("cannot store the payment")
    assert dollars(bob, page.wallet.address) == 100
