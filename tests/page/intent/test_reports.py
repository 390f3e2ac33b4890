"""Notices, estimates, progress and links say what has happened, or what would."""

from outcry.exchange.envelope import Scope

EVERYTHING = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
RECORD_NOTICES = """() => {
    window.told = new Set();
    const notices = document.querySelector(".notices");
    const record = () => [...notices.children].forEach((one) => told.add(one.textContent));
    new MutationObserver(record).observe(notices, {childList: true});
}"""


def test_a_payment_brings_a_notice_and_a_move_between_own_accounts_none(
    sign_in, wallet, owner, maker
):
    page = sign_in(wallet=wallet)
    page.evaluate(RECORD_NOTICES)
    owner.confirm(owner.authorize(EVERYTHING))
    maker.confirm(maker.authorize(EVERYTHING))
    owner.confirm(owner.transfer("USD", "3", 1))
    subaccount = owner.subaccount(1)
    subaccount.confirm(subaccount.transfer("USD", "3", 0))
    maker.confirm(maker.pay("USD", "12.5", owner.address))
    page.wait_for_function("() => told.size > 0")
    [text] = page.evaluate("[...told]")
    assert text.startswith(f"Received 12.5 USD from {maker.wallet.address[:6].lower()}")
