"""A withdrawal out of the cross margin, with a reload at each of its steps."""

import re
from itertools import product

import pytest
from playwright.sync_api import expect

from tests.page.test_money import ROLLUP_MS, SIGN, SUBMIT, USD, dollars_on_chain, open_account
from tests.page.trading import press
from tests.sizes import sized
from tests.waiting import wait_until

RELOADS = list(product(["drawing", "executing"], [False, True]))
STAGE = """() => Object.entries(localStorage).filter(([key]) => key.includes("transfers"))
    .map(([, all]) => JSON.parse(all)[0].stage).join()"""


@pytest.fixture
def page(sign_in, wallet, owner):
    """All dollars are in the cross margin, and the form for 100 of them is filled in."""
    owner.confirm(owner.perpetuals.add_margin("USD", "10000"))
    page = sign_in(wallet=wallet)
    press(dialog := open_account(page), "Withdraw")
    expect(dialog).to_contain_text(re.compile(r"Available 10\s000"))
    dialog.get_by_label("Amount").fill("100")
    wallet.asked()
    return page


def free(trader):
    return sum(balance.free for balance in trader.account(trader.address).balances)


@pytest.mark.parametrize(("step", "is_delivered"), sized([("drawing", True)], RELOADS))
def test_a_signed_withdrawal_is_paid_once_after_a_reload(cluster, page, owner, step, is_delivered):
    held = []

    def hold(route):
        if page.evaluate(STAGE) != step:
            return route.continue_()
        return held.append(route.fetch() if is_delivered else route)

    page.route(SUBMIT, hold)
    press(page.get_by_role("dialog"), "Withdraw USD")
    wait_until(lambda: page.title() and held)
    page.reload()
    page.unroute_all(behavior="ignoreErrors")
    arrived = page.get_by_text("Your withdrawal of 100 USD has reached your wallet.")
    expect(arrived).to_be_visible(timeout=ROLLUP_MS)
    assert dollars_on_chain(cluster, page.wallet) == 100 * USD
    assert (free(owner), len(owner.withdrawals()), page.wallet.asked()) == (0, 1, [SIGN])
