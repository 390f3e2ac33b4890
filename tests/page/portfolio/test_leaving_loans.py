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


def test_a_loan_is_repaid_before_the_redemption_while_lenders_wait(
    node, cluster, sign_in, monkeypatch
):
    wallet = BrowserWallet(cluster.layout)
    parts = person.notes, person.loans, person.other_lender
    with person.invested(node, *parts, wallet=Wallet.from_hex(wallet.secret)) as ann:
        monkeypatch.setattr(Deals, "are_lenders_waiting", True)
        page = sign_in(wallet=wallet, path="#/portfolio")
        press(page, "Withdraw everything")
        dialog = page.get_by_role("dialog")
        press(dialog, "Include them")
        import_key(dialog, ann)
        in_order = re.compile("Repay loan.*Redeem the lent money", re.DOTALL)
        expect(dialog).to_contain_text(in_order, timeout=4 * WAIT_MS)
