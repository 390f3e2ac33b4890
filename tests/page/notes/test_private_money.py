"""The page proves in Chromium, and it and the wallet of Python find what the other one has sent."""

import re

import pytest
from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.phrase import phrase_of
from outcry.features.notes.client.spender import spending_key_of
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.records import Kind
from tests.page.browser import PHONE, WAIT_MS, fits, serious_faults, served
from tests.page.loading.weight import PAGE
from tests.page.test_loans import card
from tests.page.trading import fact, press, rows

PATH, PASSPHRASE, TRUST = "#/private", "a long passphrase", "I trust this node, go on"
PROVING_MS = 3 * WAIT_MS
SPENDS = "**/v1/pool/spends?*"
STORED = """() => new Promise((done) => {
  indexedDB.open("outcry.notes").onsuccess = ({target}) => {
    target.result.transaction("records").objectStore("records").getAll().onsuccess = ({target}) =>
      done(target.result.map((it) => String.fromCharCode(...it)) + Object.values(localStorage));
  };
})"""


def fill(within, **fields):
    for label, text in fields.items():
        within.get_by_label(label.replace("_", " ").capitalize(), exact=True).fill(text)


def import_key(page, trader):
    press(page, TRUST)
    page.get_by_role("radio", name="Import a key").check()
    key = spending_key_of(trader.wallet).text()
    fill(page, spending_key=key, passphrase=PASSPHRASE, repeat_it=PASSPHRASE)
    press(page, "Open the wallet")
    expect(page.get_by_label("Passphrase")).to_be_hidden()
    return page


def another_tab(page):
    tab = page.context.new_page()
    tab.goto(page.url)
    press(tab, TRUST)
    fill(tab, passphrase=PASSPHRASE)
    press(tab, "Unlock")
    return tab


def review(page, kind, title="Move money", **fields):
    form = card(page, title)
    form.get_by_role("radio", name=kind).check()
    fill(form, **fields)
    press(form, "Review")
    return page.get_by_role("dialog")


def confirm(page):
    press(page, "Confirm")
    expect(page.get_by_role("button", name="Confirm")).to_be_hidden(timeout=PROVING_MS)
    assert page.get_by_role("dialog").all_inner_texts() == []


def is_usable(page):
    assert serious_faults(page) == []
    return fits(page)


def moved(shielded, kind):
    return [one.units for one in shielded.history() if one.kind is kind]


def test_a_new_key_shields_and_pays_python_and_is_paid_back(sign_in, ann):
    page, asked = sign_in(path=PATH, screen=PHONE), []
    page.on("request", lambda sent: asked.append(f"{sent.url} {sent.post_data}"))
    expect(page.get_by_role("main").get_by_role("alert")).to_contain_text("has served this page")
    press(page, TRUST)
    fill(page, passphrase=PASSPHRASE, repeat_it=PASSPHRASE)
    page.get_by_role("checkbox").check()
    press(page, "Open the wallet")
    expect(page.get_by_text("Save the spending key first")).to_be_visible()
    with page.expect_download() as saved:
        press(page, "Save the spending key")
    key = SpendingKey.parse(saved.value.path().read_text())
    assert key.address.text()[-4:] in saved.value.suggested_filename
    press(page, "Open the wallet")
    expect(card(page, "Your private address")).to_contain_text(key.address.text())

    review(page, "Shield", amount="100")
    confirm(page)
    keys_or_sending = re.compile("/pool/keys|/envelopes(?!/)")  # the sign-in may still be polled
    assert "/pool/keys" in next(filter(keys_or_sending.search, asked))
    expect(card(page, "Balances")).to_contain_text("100 USD")
    shielded = ann.notes.wallet(ann.wallet)
    review(page, "Pay", amount="100", to=shielded.address, memo="invoice 17")
    expect(card(page, "Move money")).to_contain_text("E190")
    fee = fact(review(page, "Pay", amount="12.5"), "Fees").inner_text()
    confirm(page)
    paid = shielded.history()[0]
    assert (paid.kind, paid.units, paid.memo) == (Kind.RECEIVED, 12_500_000, "invoice 17")
    expect(rows(page, "History", "invoice 17")).to_contain_text(fee)

    shielded.pay("USD", "3", key.address.text(), memo="<b>thanks</b>")
    expect(rows(page, "History", "<b>thanks</b>")).to_contain_text("+3 USD")
    assert fits(page)
    assert serious_faults(page) == []
    seen = "".join([page.evaluate(STORED), *asked])
    secrets = key.text(), str(key.spending), key.address.text(), PASSPHRASE, "invoice 17"
    assert [one for one in secrets if one in seen] == []

    asked.clear()
    press(page, "Lock")
    fill(page, passphrase="another passphrase")
    press(page, "Unlock")
    expect(page.get_by_text("The passphrase is wrong")).to_be_visible()
    fill(page, passphrase=PASSPHRASE)
    press(page, "Unlock")
    expect(rows(page, "History")).to_have_count(3)
    assert [one for one in asked if "/pool/entries" in one] == []


def test_an_own_copy_has_no_warning_and_refuses_a_recovery_phrase(node, visit):
    with served(PAGE, [node.url]) as url:
        page = visit(url=url, path=PATH)
        page.get_by_role("radio", name="Import a key").check()
        for _ in range(2):
            fill(page, spending_key=phrase_of(Wallet.create()))
            expect(page.get_by_text("the page has discarded it")).to_be_visible()
            expect(page.get_by_label("Spending key")).to_be_empty()


def close_while_paying(page, payee):
    """Close a tab whose proof is on its way; returns a function that lets the proof arrive."""
    page.route(SPENDS, lambda _: None)
    review(page, "Pay", amount="7", to=payee.address)
    with page.expect_request(SPENDS, timeout=PROVING_MS) as sent:
        press(page, "Confirm")
    url, body = sent.value.url, sent.value.post_data_json
    page.goto("about:blank")
    return lambda: page.context.request.post(url, data=body)


@pytest.mark.long
def test_the_page_lends_borrows_repays_and_redeems(visit, ann):
    page, shielded = visit(path="#/loans"), ann.notes.wallet(ann.wallet)
    press(page, "Open your private wallet")
    plan = card(import_key(page, ann), "Lend or borrow")

    def propose(deed, **fields):
        plan.get_by_label("What you want to do").select_option(deed)
        fill(plan, **fields)
        expect(plan.get_by_role("alert")).to_be_hidden()
        press(plan, "Review")

    def do(deed, **fields):
        propose(deed, **fields)
        confirm(page)

    do("Lend", amount="5000")
    do("Open a position")
    expect(card(page, "Position 1")).to_be_visible()
    do("Add collateral", amount="0.5")
    propose("Borrow", amount="300")
    fates = iter(["continue_", "abort"])  # of its two parts
    page.route(SPENDS, lambda route: getattr(route, next(fates))(), times=2)
    press(page, "Confirm")
    page.get_by_role("button", name="Back").click(timeout=PROVING_MS)
    expect(fact(card(page, "Open transaction"), "Executed")).to_have_text("67%")
    press(page, "Finish")
    expect(page.get_by_text("Your notes have the loan")).to_be_visible(timeout=PROVING_MS)
    expect(fact(card(page, "Position 1"), "Debt")).to_contain_text("300.0")
    assert len(moved(shielded, Kind.BORROWED)) == 2
    assert is_usable(page)
    do("Repay", amount="all")
    do("Take out collateral", amount="all")
    do("Redeem", amount="all")
    [position] = shielded.positions()
    assert (position.debt, position.pledges, shielded.lent().shares) == (0, {}, 0)


@pytest.mark.long
def test_shares_are_bought_from_notes_and_redeemed(node, visit, ann):
    page, shielded = import_key(visit(path=PATH), ann), ann.notes.wallet(ann.wallet)
    expect(fact(review(page, "Buy", "Private liquidity"), "Proofs")).to_have_text("2")
    expect(page.get_by_role("dialog")).to_contain_text("Privacy score")
    assert is_usable(page)
    confirm(page)
    expect(card(page, "Balances")).to_contain_text("shares of fund 192")
    dialog = review(page, "Redeem", "Private liquidity")
    press(dialog, "Confirm")
    expect(dialog).to_contain_text("waits for up to a minute")
    assert is_usable(page)
    node.advance(60, step=20)
    expect(dialog).to_be_hidden()
    assert moved(shielded, Kind.BOUGHT) == moved(shielded, Kind.REDEEMED) != []
    review(page, "Withdraw", amount="5", to=ann.wallet.address)
    expect(dialog).to_contain_text("Privacy score 1.")


def test_a_payment_is_made_once_although_one_tab_closes_and_another_confirms_it(visit, ann):
    page, payee = import_key(visit(path=PATH), ann), ann.notes.wallet(Wallet.create())
    stale = review(another_tab(page), "Pay", amount="7", to=payee.address)
    expect(stale).to_be_visible()
    deliver = close_while_paying(another_tab(page), payee)
    ann.confirm(ann.shield("USD", 8))  # a new plan would take this note
    expect(rows(page, "History")).to_have_count(4)
    review(page, "Pay", amount="7", to=payee.address)
    expect(card(page, "Move money")).to_contain_text("E186")
    press(card(page, "Open transaction"), "Finish")
    expect(page.get_by_text("The payment is made")).to_be_visible(timeout=PROVING_MS)
    assert deliver().json()["error"]["code"] == "E124"
    press(stale, "Confirm")
    expect(stale).to_contain_text("Another tab has used this wallet")
    assert moved(payee, Kind.RECEIVED) == [7_000_000]
