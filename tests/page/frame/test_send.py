"""Paying another account from the page."""

import re

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, serious_faults
from tests.page.test_liquidity import field, free
from tests.page.test_money import open_account
from tests.page.trading import fact, press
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
    dialog = open_account(page)
    press(dialog, "Send")
    return dialog


def review(dialog, to, amount):
    field(dialog, "To").fill(to)
    field(dialog, "Amount").fill(amount)
    press(dialog, "Review")


def test_send_opens_once_the_account_has_loaded(page):
    held, is_holding = [], True

    def relay(link):
        link.connect_to_server().on_message(
            lambda text: held.append((link, text)) if is_holding else link.send(text)
        )

    page.route_web_socket("**/*", relay)
    page.reload()
    dialog = open_send(page)
    expect(dialog).to_contain_text("Loading")
    while held:
        link, text = held.pop(0)
        link.send(text)
    is_holding = False
    expect(field(dialog, "To")).to_be_visible()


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
