"""The order in which the Portfolio page redeems lent money and repays a loan."""

import re

from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.features.loans.rules.deals import Deals
from tests.page.browser import WAIT_MS
from tests.page.notes.test_private_money import import_key
from tests.page.trading import press
from tests.page.wallet import BrowserWallet
from tests.people import person

REPAY, REDEEM = "Repay loan", "Redeem the lent money"
REPAYMENT_PROOFS = 12  # whose fees the page sets aside


def private_plan(page, ann):
    press(page, "Withdraw everything")
    dialog = page.get_by_role("dialog")
    press(dialog, "Include them")
    import_key(dialog, ann)
    return dialog


def expect_order(dialog, *steps):
    expect(dialog).to_contain_text(re.compile(".*".join(steps), re.DOTALL), timeout=4 * WAIT_MS)


def test_a_loan_that_the_account_covers_is_repaid_before_a_redemption_that_may_fail(
    node, cluster, sign_in, monkeypatch
):
    wallet = BrowserWallet(cluster.layout)
    parts = person.notes, person.loans, person.other_lender, person.small_loan
    with person.invested(node, *parts, wallet=Wallet.from_hex(wallet.secret)) as ann:
        person.keep_too_little_to_repay(ann)
        monkeypatch.setattr(Deals, "are_lenders_waiting", True)
        dialog = private_plan(sign_in(wallet=wallet, path="#/portfolio"), ann)
        expect_order(dialog, f"{REPAY} 2", REDEEM, f"{REPAY} 1")
        pool, token = ann.notes.pool(), ann.loans().token
        cost = REPAYMENT_PROOFS * pool.carrier.fees[token] + pool.tokens[token].fee  # shielding
        step = dialog.get_by_role("listitem").filter(has_text=f"{REPAY} 2")
        expect(step).to_contain_text(f"costs {cost / 10**6:g} USD")
