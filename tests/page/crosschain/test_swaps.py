"""Deposits from another chain and withdrawals to it, with a real solver."""

import math
import time

import pytest
from playwright.sync_api import expect

from outcry.client import parse_address
from outcry.devnet.chains.evm import CHAIN_ID, USDC
from outcry.features.crosschain.lib.shares import KeyShare
from tests.page.browser import PHONE, WAIT_MS
from tests.page.wallet import NAME, install

PAY = "eth_sendTransaction"
ARRIVED, UNDONE = "The money has arrived.", "The swap was undone"


def dialog(page):
    return page.get_by_role("dialog")


def warning(page):
    return page.get_by_role("region", name="Swaps that are not finished")


def click(place, name):
    place.get_by_role("button", name=name, exact=True).click()


def fill(page, amount, asset="USDC"):
    dialog(page).get_by_role("radio", name="base").check()
    dialog(page).get_by_role("radio", name=asset).check()
    dialog(page).get_by_label("Amount").fill(amount)


def begin(page, verb, amount="100", asset="USDC"):
    page.locator(".who").click()
    click(dialog(page), verb)
    fill(page, amount, asset)
    dialog(page).locator("[type=submit]").click()


def until(page, holds):
    """Wait while the wallet, which answers in this thread, goes on."""
    deadline = time.monotonic() + WAIT_MS / 1_000
    while not holds():
        assert time.monotonic() < deadline
        page.wait_for_timeout(100)


def lock_of(solver, wallet):
    [seen] = solver.call(solver.trader.crosschain.lock_history, parse_address(wallet.address))
    return seen.lock


def usdc(base, wallet):
    return base.balance(wallet.address, USDC.address) / 10**6


def test_a_visitor_without_an_account_deposits_on_a_phone(visit, wallet, base, solver):
    page = visit(before=lambda new: install(new, wallet), screen=PHONE)
    click(page.get_by_role("banner"), "Connect")
    click(dialog(page), NAME)
    fill(page, "501")
    expect(dialog(page)).to_contain_text("Your wallet has less than this: 500 USDC")
    fill(page, "0.000001")
    expect(dialog(page)).to_contain_text("No solver quotes this amount")
    fill(page, "5")
    expect(dialog(page).get_by_label("I accept a cost of")).not_to_be_checked()
    expect(dialog(page).locator("[type=submit]")).to_be_disabled()
    fill(page, "100")
    expect(dialog(page)).to_contain_text("0 missed")
    click(dialog(page), "Deposit USDC")
    expect(dialog(page)).to_contain_text(ARRIVED)
    until(page, lambda: wallet.chain_id != CHAIN_ID)
    assert (usdc(base, wallet), lock_of(solver, wallet).status) == (400, "taken")
    expect(warning(page)).to_be_hidden()


def test_a_withdrawal_waits_for_finality_and_goes_on_after_a_reload(page, wallet, base, solver):
    base.finality_s, questions = math.inf, []
    page.on("dialog", lambda question: questions.append(question.type) or question.accept())
    begin(page, "Withdraw")
    expect(dialog(page)).to_contain_text("That takes about")
    assert PAY not in wallet.asked()
    page.reload()
    expect(warning(page)).to_contain_text("100 USD to base. Its lock is open. Finish it within 5")
    assert (questions, lock_of(solver, wallet).decision) == (["beforeunload"], "undecided")
    base.finality_s = 0
    expect(page.get_by_text(ARRIVED)).to_be_visible()
    until(page, lambda: lock_of(solver, wallet).is_closed)
    payment = int(lock_of(solver, wallet).terms.payment)
    assert base.balance(wallet.address, USDC.address) == 500 * 10**6 + payment
    assert wallet.asked() == []


def test_a_withdrawal_without_a_payment_is_taken_back(page, wallet, solver, monkeypatch):
    async def lose(_to, _amount, signed, keep):
        if not signed:
            keep(b"never sent")

    monkeypatch.setattr(solver.chain, "pay", lose)
    begin(page, "Withdraw")
    expect(dialog(page)).to_contain_text("the page takes your money back")
    page.clock.set_system_time(time.time() + 7 * 60)
    expect(dialog(page)).to_contain_text(UNDONE)
    assert lock_of(solver, wallet).status == "taken_back"


@pytest.mark.long
def test_a_rejected_payment_returns_the_lock(page, wallet, base, solver):
    wallet.refusing.add(PAY)
    begin(page, "Deposit")
    expect(dialog(page)).to_contain_text(UNDONE)
    assert (usdc(base, wallet), lock_of(solver, wallet).status) == (500, "returned")


def test_a_payment_that_is_confirmed_after_the_swaps_end_comes_back(page, wallet, base, solver):
    wallet.holds = True
    begin(page, "Deposit")
    until(page, lambda: wallet.held)
    page.reload()
    click(warning(page), "Show")
    expect(dialog(page)).to_contain_text("Your wallet is asked only once")
    lock = lock_of(solver, wallet)
    share = KeyShare(solver.trader.network, solver.wallet.evm, lock.terms)
    solver.call(solver.trader.batch, [share.step(lock, "cancel")])
    expect(dialog(page)).to_contain_text("If your wallet still shows the payment, reject it")
    wallet.holds = False
    wallet.transact(*wallet.held)
    click(dialog(page), "Send gas")
    expect(dialog(page)).to_contain_text(UNDONE)
    assert usdc(base, wallet) == 500


@pytest.mark.long
def test_an_expired_withdrawal_ends_only_by_a_proof_of_absence(page, solver):
    expire = """name => new Promise(done => {
      indexedDB.open(name).onsuccess = ({ target }) => {
        const change = target.result.transaction("swaps", "readwrite");
        change.oncomplete = () => done();
        change.objectStore("swaps").openCursor().onsuccess = ({ target: { result } }) => {
          result.value.terms.expiresMs -= 600_000;
          result.update(result.value);
        };
      };
    })"""
    page.on("dialog", lambda question: question.accept())
    for path in "**/crosschain/relay", "**/absence-proof*":
        page.route(path, lambda route: route.fulfill(json={}))
    begin(page, "Withdraw")
    expect(warning(page)).to_contain_text("It is under way")
    page.evaluate(expire, f"outcry.swaps.0x{solver.trader.network.hex()}")
    page.reload()
    click(warning(page), "Show")
    expect(dialog(page)).to_contain_text("no valid proof of a lock")
    page.unroute("**/absence-proof*")
    expect(dialog(page)).to_contain_text("The swap has no lock")
    expect(warning(page)).to_be_hidden()
