"""Wallets, keys, deposits and withdrawals, as a trader meets them in the page."""

import json
import re
import time

import httpx
from playwright.sync_api import expect

from outcry import Wallet
from outcry.client.evm.chain import BALANCE_OF
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope
from outcry.primitives.evm.calldata import calldata
from tests.page.browser import PHONE
from tests.page.wallet import MAINNET, NAME, BrowserWallet, connect, funded, install

SIGN, SEND = "eth_signTypedData_v4", "eth_sendTransaction"
SWITCH, ADD = "wallet_switchEthereumChain", "wallet_addEthereumChain"
SUBMIT = re.compile(r"/v1/envelopes(\?|$)")
OUTCOME = "**/v1/envelopes/*"
REFUSAL = {"code": "E116", "message": "not now", "next": "try again"}
USD = 10**6
ROLLUP_MS = 90_000


def button(within, name):
    return within.get_by_role("button", name=name, exact=isinstance(name, str))


def open_account(page):
    button(page.get_by_role("banner"), re.compile("^Account")).click()
    return page.get_by_role("dialog")


def expect_free(page, symbol, text):
    page.get_by_role("tab", name="Balances").click()
    row = page.get_by_role("table", name="Balances").get_by_role("row").filter(has_text=symbol)
    expect(row.locator("[data-title=Free]")).to_have_text(text)


def keys_of(cluster, wallet):
    url = f"{cluster.state.nodes[0].api}/v1/accounts/{wallet.address}"
    return httpx.get(url, trust_env=False).json()["keys"]


def dollars_on_chain(cluster, wallet):
    data = "0x" + calldata(BALANCE_OF, wallet.address).hex()
    call = {"to": cluster.state.tokens["USD"], "data": data}
    return int(wallet.chain("eth_call", call, "latest"), 16)


def stored_secrets(page):
    return re.findall(r'outcry\.key\.[^,]*,"0x', page.evaluate("`${Object.entries(localStorage)}`"))


def test_a_newcomer_gets_tokens_deposits_and_withdraws(cluster, visit):
    wallet = BrowserWallet(cluster.layout, knows_chain=False)
    page = visit(before=lambda page: install(page, wallet))
    dialog = page.get_by_role("dialog")
    expect(page.get_by_role("tab", name="Book")).to_be_visible()
    assert wallet.asked() == []

    button(page.get_by_role("banner"), "Connect").click()
    button(dialog, NAME).click()
    button(dialog, "Switch chain").click()
    expect(dialog).to_contain_text("no coins for gas")
    assert wallet.asked() == ["eth_requestAccounts", SWITCH, ADD, SWITCH]

    button(dialog, "Get test tokens").click()
    expect(dialog).to_contain_text("In your wallet: 10\u202f000 USD")
    dialog.get_by_label("Amount").fill("10001")
    expect(button(dialog, "Deposit USD")).to_be_disabled()
    dialog.get_by_label("Amount").fill("250,5")
    wallet.refusing.add(SIGN)
    button(dialog, "Deposit USD").click()
    expect(dialog.get_by_role("alert")).to_contain_text("You have declined")
    button(dialog, "Deposit USD").click()
    button(dialog, "Enable trading").click()
    expect(dialog).to_be_hidden()
    permit = json.loads(wallet.prompts[1][1][1])["message"]
    assert (permit["spender"], permit["value"]) == (cluster.state.vault.lower(), "250500000")
    assert wallet.asked() == [SIGN, SIGN, SEND, SIGN]
    scope = Scope.TRADE | Scope.TRANSFER | Scope.CHAT
    assert [key["scope"] for key in keys_of(cluster, wallet)] == [scope]
    expect_free(page, "USD", "250.5")

    # The first signature is refused and the second is lost: a reload sends that one again.
    page.route(SUBMIT, lambda route: route.fulfill(status=400, json={"error": REFUSAL}))
    button(page, "Withdraw USD").click()
    dialog.get_by_label("Amount").fill("100")
    button(dialog, "Withdraw USD").click()
    expect(dialog).to_contain_text("Not now")
    page.unroute(SUBMIT)
    page.route(SUBMIT, lambda route: route.abort())
    button(dialog, "Make another withdrawal").click()
    expect(dialog).not_to_contain_text("lets this page withdraw everything")
    dialog.get_by_label("Amount").fill("100")
    with page.expect_request(SUBMIT):
        button(dialog, "Withdraw USD").click()
    page.reload()
    page.unroute(SUBMIT)
    first, second = (json.loads(params[1])["message"] for _, params in wallet.prompts)
    named = [second[name] for name in ("token", "amount", "receiver", "fee")]
    assert named == ["USD", "100", wallet.address.lower(), "0"]
    assert first["nonce"] == second["nonce"]
    assert wallet.asked() == [SIGN, SIGN]
    arrived = page.get_by_text("Your withdrawal of 100 USD has reached your wallet.")
    expect(arrived).to_be_visible(timeout=ROLLUP_MS)
    expect_free(page, "USD", "150.5")
    assert dollars_on_chain(cluster, wallet) == 9_849_500_000
    assert wallet.asked() == []
    assert len(stored_secrets(page)) == 1
    assert [key["scope"] for key in keys_of(cluster, wallet)] == [scope]


def test_a_repeated_withdrawal_says_that_it_has_found_the_first(cluster, sign_in):
    def execute_and_refuse(route):
        route.fetch()
        route.fulfill(status=400, json={"error": REFUSAL})

    page = sign_in(wallet=funded(cluster.layout, {"USD": 7}))
    dialog = page.get_by_role("dialog")
    expect_free(page, "USD", "7")
    page.wallet.asked()
    page.route(SUBMIT, execute_and_refuse)
    # Otherwise the page may learn of the execution before it gets the refusal.
    page.route(OUTCOME, lambda route: route.fulfill(json={"state": "sequenced", "rejections": []}))
    button(page, "Withdraw USD").click()
    dialog.get_by_label("Amount").fill("2")
    button(dialog, "Withdraw USD").click()
    expect(dialog).to_contain_text("Not now")
    expect(page.locator("[data-title=Free]")).to_have_text(["5"])
    page.unroute(OUTCOME)
    button(dialog, "Make another withdrawal").click()
    dialog.get_by_label("Amount").fill("2")
    button(dialog, "Withdraw USD").click()
    expect(dialog).to_contain_text("was executed after all, so no second one was made")
    assert page.wallet.asked() == [SIGN]

    held = []
    page.unroute(SUBMIT)
    page.route(SUBMIT, lambda route: held.append(route))
    with page.expect_request(SUBMIT):
        button(dialog, "Withdraw USD").click()
    button(dialog, "Make another withdrawal").click()
    dialog.get_by_label("Amount").fill("2")  # a late answer does not erase it
    held[0].fulfill(json={})  # no receipt: its outcome is unknown
    button(dialog, "Withdraw USD").click()
    expect(dialog).to_contain_text("is still under way, so no second one was made")
    assert page.wallet.asked() == [SIGN]


def test_a_deposit_whose_answer_was_lost_is_found_after_a_reload(cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"USD": 1}), screen=PHONE)
    wallet, dialog = page.wallet, page.get_by_role("dialog")
    button(open_account(page), "Deposit").click()
    button(dialog, "Get test tokens").click()
    expect(dialog).to_contain_text("In your wallet: 10\u202f000 USD")
    dialog.get_by_label("Amount").fill("40")
    wallet.asked()
    wallet.losing.add(SEND)
    wallet.failing.add("eth_getLogs")
    button(dialog, "Deposit USD").click()
    expect(dialog).to_contain_text("Confirm the deposit in your wallet (under way)")
    expect(dialog).to_contain_text("Your wallet reports an error")

    page.reload()
    open_account(page)
    expect(dialog).to_contain_text("Deposit of 40 USD")
    expect(dialog).to_contain_text("Your wallet reports an error")
    page.clock.set_system_time(time.time() + 120)
    expect(dialog).to_contain_text("No such deposit is on the chain yet")
    expect(button(dialog, "Stop following")).to_be_visible()
    wallet.failing.clear()
    expect(page.get_by_text("Your deposit of 40 USD is ready to trade.")).to_be_attached()
    assert wallet.asked() == [SIGN, SEND]
    assert dollars_on_chain(cluster, wallet) == 9_960 * USD


def test_a_key_outlives_a_reload_and_ends_with_its_time_or_a_revocation(cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"USD": 7}))
    wallet, bar = page.wallet, page.get_by_role("banner")
    assert wallet.asked() == ["eth_requestAccounts", SIGN]
    page.reload()
    expect(open_account(page)).to_contain_text("This browser can trade and chat until")
    page.keyboard.press("Escape")
    assert wallet.asked() == []

    wallet.emit(page, "accountsChanged", ["0x" + "77" * 20])
    expect(bar).to_contain_text("0x7777…7777")
    page.get_by_role("tab", name="Balances").click()
    expect(page.get_by_text("This account has no tokens")).to_be_visible()
    wallet.emit(page, "accountsChanged", [])
    expect(button(bar, "Connect")).to_be_visible()
    wallet.emit(page, "accountsChanged", [wallet.address])
    expect_free(page, "USD", "7")

    [key] = keys_of(cluster, wallet)
    with Trader.connect(cluster.state.nodes[0].api, Wallet.from_hex(wallet.secret)) as owner:
        owner.authorize(Scope.TRADE, 3, bytes.fromhex(key["key"][2:]))
    wallet.chain_id = MAINNET
    wallet.emit(page, "chainChanged", hex(MAINNET))
    button(bar, "Enable trading").click()
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("trading key has expired")
    button(dialog, "Enable trading").click()
    expect(dialog).to_be_hidden()
    assert wallet.asked() == [SWITCH, SIGN]
    assert [one["key"] for one in keys_of(cluster, wallet)] == [key["key"]]

    button(open_account(page), "Disconnect").click()
    button(dialog, "Revoke key and disconnect").click()
    expect(button(bar, "Connect")).to_be_visible()
    assert not any(one["scope"] for one in keys_of(cluster, wallet))
    assert stored_secrets(page) == []


def test_any_account_can_be_watched_and_a_wallet_need_not_announce_itself(cluster, visit):
    wallet = funded(cluster.layout, {"USD": 12})
    name = f"w{wallet.address[2:12].lower()}"
    with Trader.connect(cluster.state.nodes[0].api, Wallet.from_hex(wallet.secret)) as owner:
        owner.wait_executed(owner.authorize(Scope.TRANSFER | Scope.CHAT).id)
        owner.wait_executed(owner.names.take(name).id)
    page = visit(before=lambda page: install(page, wallet, announced=False))
    bar, dialog = page.get_by_role("banner"), page.get_by_role("dialog")
    button(bar, "Connect").click()
    for who, told in [("0x12", "copy the whole address"), ("nobody_at_all", "Nobody has the name")]:
        dialog.get_by_label("Address or name").fill(who)
        button(dialog, "Watch").click()
        expect(dialog).to_contain_text(told)
    dialog.get_by_label("Address or name").fill(name)
    button(dialog, "Watch").click()
    expect(open_account(page)).to_contain_text(wallet.address.lower())
    button(dialog, "Stop watching").click()
    button(bar, "Connect").click()
    dialog.get_by_label("Address or name").fill(f" {wallet.address} ")
    button(dialog, "Watch").click()
    expect(bar).to_contain_text(f"Watching{name}")
    page.reload()
    expect_free(page, "USD", "12")
    expect(button(page, "Withdraw USD")).to_have_count(0)
    assert wallet.asked() == []

    connect(page, "Browser wallet")
    expect(button(page, "Withdraw USD")).to_be_enabled()


def test_what_a_wallet_says_of_itself_stays_text(cluster, visit):
    name = "<img src=x onerror=alert(1)>\u202e" + "🦊" * 4_000
    told = {"name": name, "icon": "https://icons.invalid/wallet.png"}
    page = visit(before=lambda page: install(page, BrowserWallet(cluster.layout), **told))
    button(page.get_by_role("banner"), "Connect").click()
    shown = page.get_by_role("dialog").get_by_role("button", name="<img src=x")
    assert len(shown.inner_text()) <= 40
    assert "\u202e" not in shown.inner_text()
    expect(page.get_by_role("dialog").locator("img")).to_have_count(0)
