"""Proven markets in the page, with real contracts."""

import hashlib
import re
from unittest.mock import patch

import pytest
from eth_abi import encode
from eth_utils import keccak
from playwright.sync_api import expect

from outcry.devnet.cluster import Cluster
from outcry.features.states.types.keys import development_state_keys
from tests.page.browser import falsify
from tests.page.proven.ledger import proven_node
from tests.page.test_money import ROLLUP_MS
from tests.page.trading import Form, cell, fact, press, rows, show
from tests.page.wallet import BrowserWallet
from tests.waiting import wait_until

SEND, SIGN, UNLOCK = "eth_sendTransaction", "eth_signTypedData_v4", "personal_sign"


@pytest.fixture
def node(tmp_path):
    with proven_node(tmp_path / "network") as running:
        yield running


@pytest.fixture
def cluster(node):
    return Cluster(node.log.parents[2])


def open_move(page):
    show(page, "Balances")
    press(rows(page, "Signed ledger", "USD"), "Move")
    return page.get_by_role("dialog", name="Move money")


def expect_free(page, ledger, symbol, amount):
    show(page, "Balances")
    expect(cell(rows(page, f"{ledger} ledger", symbol), "Free")).to_have_text(amount)


def first_version(wallet):
    """A context in which the wallet shows a factory of version 1, which made seven contracts."""
    ask, selector = wallet.chain, "0x" + keccak(b"hashes()")[:4].hex()

    def answer(method, *params):
        if method == "eth_call" and params[0].get("data") == selector:
            return "0x" + encode(["bytes32[]"], [[bytes(32)] * 7]).hex()
        return ask(method, *params)

    return patch.object(wallet, "chain", answer)


def buy(page, size, price):
    form = Form(page).element
    show(page, "Orders")
    form.get_by_label("Price", exact=True).fill(price)
    form.get_by_label("Size").fill(size)
    terms = re.compile(rf"^Buy XOM [\d\s.]+ at {price}")
    form.get_by_role("button", name=terms).click()
    return form


def test_a_trader_moves_money_and_trades_although_the_node_gives_false_answers(
    node, cluster, sign_in
):
    wallet = BrowserWallet(cluster.layout)
    node.deposit(wallet.address, USD=500)
    node.mint(wallet.address, USD=1_000)  # enough for a deposit that is wrongly repeated
    page = sign_in(wallet=wallet)
    show(page, "Balances")
    page.get_by_role("link", name="Balances in the proven ledger").click()
    expect(page.get_by_text("could steal your key")).to_be_visible()
    refuse_false_answers(page)
    move_in(page)
    save_exit_key(page)
    swap_the_tokens_of_a_typed_order(page)
    raise_the_fee_of_a_typed_move(page)
    trade(page)


def swap_the_tokens_of_a_typed_order(page):
    size, swapped = Form(page).field("Size"), {"base": 1, "quote": 0}
    size.fill("10")
    falsify(page, "/v1/proven", lambda body: body["operated"]["markets"][0].update(swapped))
    expect(page.get_by_role("button", name="Buy USD")).to_be_visible()
    expect(size).to_have_value("")
    page.unroute_all(behavior="wait")
    expect(page.get_by_role("button", name="Buy XOM")).to_be_visible()


def raise_the_fee_of_a_typed_move(page):
    move = open_move(page)
    move.get_by_label("From proven").check()
    move.get_by_label("Amount").fill("100")
    expect(fact(move, "Available")).to_have_text("200 USD")
    dear = {"fee_units": 99_000_000}
    falsify(page, "/v1/proven", lambda body: body["operated"]["tokens"][1].update(dear))
    expect(fact(move, "Fee, without gas")).to_have_text("99 USD")
    press(move, "Move to the signed ledger")
    expect(move.get_by_role("alert")).to_contain_text("no fee above 1%")
    page.unroute_all(behavior="wait")
    press(move, "Close")


def refuse_false_answers(page):
    available = page.locator(".available")
    expect(available).to_contain_text("Available 0.00 USD")
    expect(available).to_contain_text("In the signed ledger 500.00 USD")
    press(available, "Move")
    move = page.get_by_role("dialog", name="Move money")
    move.get_by_label("Amount").fill("200")
    page.wallet.asked()

    def relocate(body):
        body["proof"]["counters"] = body["proof"]["counters"].replace(contract[2:], "11" * 20)

    contract = page.evaluate("fetch('v1/proven').then((it) => it.json())")["operated"]["contract"]
    falsify(page, "/signed-proof", relocate)
    press(move, "Move to the proven ledger")
    expect(move.get_by_role("alert")).to_contain_text("the validators have not signed")
    page.unroute_all(behavior="wait")

    page.route("**/exit-key*", lambda route: route.fulfill(body=b"another key"), times=1)
    with first_version(page.wallet):
        press(move, "Move to the proven ledger")
        expect(move.get_by_role("alert")).to_contain_text("not the one that the chain names")

    falsify(page, "/v1/proven", lambda body: body["operated"]["tokens"].reverse())
    expect(move.locator("option")).to_have_text(["USD", "XOM"])
    press(move, "Move to the proven ledger")
    expect(move.get_by_role("alert")).to_contain_text("does not have USD as the node describes")
    page.unroute_all(behavior="wait")
    expect(move.locator("option")).to_have_text(["XOM", "USD"])
    assert page.wallet.asked() == [UNLOCK]


def move_in(page):
    """With a reload during the withdrawal, and one after a deposit whose answer is lost."""
    move, wallet = page.get_by_role("dialog", name="Move money"), page.wallet
    # Until the reload, the page does not learn that the withdrawal is paid.
    page.route("**/withdrawals?*", lambda route: route.fulfill(json={"withdrawals": []}))
    with page.expect_download() as download:
        press(move, "Move to the proven ledger")
    state = page.evaluate("fetch('v1/proven').then((it) => it.json())")["operated"]
    command = f"outcry state exit --contract {state['contract']} --state {state['state']} "
    assert download.value.path().read_text().startswith(command)
    expect(page.locator(".available")).to_contain_text("In the signed ledger 300.00 USD")
    page.reload()
    page.unroute_all(behavior="ignoreErrors")
    press(page, "Show the move")
    expect(move.get_by_role("button", name="Continue")).to_be_visible(timeout=ROLLUP_MS)
    assert wallet.asked() == [SIGN]

    def lose_the_deposits_answer(call, transact=wallet.transact):
        if [method for method, _ in wallet.prompts].count(SEND) == 2:
            wallet.losing.add(SEND)
        return transact(call)

    wallet.transact = lose_the_deposits_answer
    press(move, "Continue")
    wait_until(lambda: move.is_visible() and len(wallet.prompts) == 3)
    del wallet.transact
    page.reload()
    press(open_move(page), "New move")
    press(move, "Close")
    expect_free(page, "Proven", "USD", "200")
    assert wallet.asked() == [UNLOCK, SEND, SEND]


def save_exit_key(page):
    show(page, "Exit")
    with first_version(page.wallet), page.expect_download() as download:
        press(page, "Save the exit file")
    saved = hashlib.sha256(download.value.path().read_bytes()).digest()
    assert saved == development_state_keys().exit.file
    show(page, "Balances")


def trade(page):
    form = buy(page, "1000", "1")
    expect(form.get_by_role("alert")).to_contain_text("Only 200 USD are free")
    expect(fact(form, "For that you get at least")).to_have_text("998 XOM")
    falsify(
        page, "/proven", lambda body: [one.update(fence=2**23) for one in body.get("accounts", ())]
    )
    expect(buy(page, "10", "1").get_by_role("alert")).to_contain_text("make your account unusable")
    page.unroute_all(behavior="wait")

    expect(buy(page, "10", "1").get_by_label("Size")).to_have_value("")
    expect(page.get_by_role("rowgroup", name="Bids").locator(".own")).to_contain_text("1.0000")
    expect(buy(page, "20", "1.05").get_by_label("Size")).to_have_value("")
    expect(rows(page, "Your orders", "20.0", "Matched")).to_be_visible()
    assert page.wallet.asked() == [UNLOCK]

    falsify(page, "/v1/proven", lambda body: body["operated"].update(waiting="provers lag"))
    expect(page.get_by_text("Proven markets wait, because provers lag.")).to_be_visible()
    expect(form.get_by_role("button", name="Buy XOM")).to_be_disabled()
    show(page, "Orders")
    press(rows(page, "Your orders", "In the book"), "Cancel")
    expect(rows(page, "Your orders", "Not filled", "cancelled")).to_be_visible()
    page.unroute_all(behavior="wait")
