"""The page's deposits, and what it says about a withdrawal, through a lying node."""

from functools import partial

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.plan import Plan
from outcry.exchange.envelope import SignedWithdrawal
from outcry.testing import _genesis, local_node
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.lying.truth import ON_CHAIN
from tests.page.lying.scripts import Pretender
from tests.page.lying.tabs import open_tabs
from tests.page.lying.test_notes import liar, tabs, wallet  # noqa: F401
from tests.sizes import sized
from tests.waiting import wait_until

pytestmark = pytest.mark.process

LOOKS = {"lied to": 6, "honest": 400}
DEPOSIT = Intent({}, {ON_CHAIN: 10})
WITHDRAWAL = Intent({SignedWithdrawal: 1}, {"USD": 10}, 10)


def test_a_deposit_reaches_its_owner_once_after_any_lies(liar, tabs, wallet):  # noqa: F811
    liar.node.mint(wallet.address, USD=100)
    with Judge(liar) as judge:
        for seed in range(sized(1, 8)):
            case = judge.open(wallet.account, DEPOSIT)
            lies = SeededLies(liar, seed, Wallet.create().account, delay_s_max=0.1)
            if tabs.call(wallet, ["deposit", LOOKS["lied to"]], lies, has_stream=False):
                assert tabs.call(wallet, ["deposit", LOOKS["honest"]]) == ""
            assert judge.close(case) == [], (seed, list(lies.told))
            assert case.after.free["USD"] == case.before.free["USD"] + 10


def test_a_withdrawal_is_claimed_for_its_owner_after_any_lies(monkeypatch):
    monkeypatch.setattr(_genesis, "Plan", partial(Plan, pays_out=False))
    with (
        local_node(vault=True, realtime=True) as node,
        LyingNode(node) as lying,
        Judge(lying) as judge,
        open_tabs("ledgers.mjs", lying) as browser,
    ):
        owner = node.wallet(USD=100)
        node.mint(owner.address)
        assert browser.call(owner, ["enable"]) == ""
        case = judge.open(owner.account, WITHDRAWAL)
        assert browser.call(owner, ["withdraw", 0], pace=1) == "Error: executing"
        lies = [SeededLies(lying, it, Wallet.create().account, delay_s_max=0.1) for it in range(3)]
        for script in *lies, honest:
            words = ["withdraw", LOOKS["honest" if script is honest else "lied to"]]
            if not browser.call(owner, words, script, has_stream=False, pace=1):
                break
        assert (judge.close(case), case.is_done) == ([], True)
    assert case.after.free[ON_CHAIN] == case.before.free[ON_CHAIN] + 10


def paid_claims(liar, payee):  # noqa: F811
    """Have the vault pay 10 USD, and return the honest node's list of the payee's withdrawals."""
    with Trader.connect(liar.node.url, payee) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.withdraw("USD", 10))
    path = f"/v1/accounts/0x{payee.account.hex()}/withdrawals"
    wait_until(lambda: [one["state"] for one in liar.truth(path)["withdrawals"]] == ["paid"])
    return liar.truth(path)


@pytest.mark.parametrize("is_own", [False, True], ids=["a stranger's", "an earlier one"])
def test_another_payment_of_the_vault_does_not_pass_for_a_withdrawal(liar, tabs, wallet, is_own):  # noqa: F811
    """The node holds the withdrawal back, and names a claim that the chain has paid."""
    pretend, claims = Pretender(liar), None

    def lie(request):
        if request.path.endswith("/withdrawals"):
            return answer(claims or request.forward().json() | {"withdrawals": []})
        if request.path == "/v1/status":
            return answer(request.forward().json() | {"rollup": 0})
        return pretend(request)

    earlier = is_own and paid_claims(liar, wallet)
    with Judge(liar) as judge:
        case = judge.open(wallet.account, WITHDRAWAL)
        assert tabs.call(wallet, ["withdraw", LOOKS["lied to"]], lie, pace=1) == "Error: rolling"
        claims = earlier or paid_claims(liar, liar.node.wallet(USD=10))
        assert tabs.call(wallet, ["withdraw", LOOKS["lied to"]], lie, pace=1) != ""
        assert (judge.close(case), case.is_done) == ([], True)
    assert tabs.call(wallet, ["withdraw", LOOKS["honest"]], pace=1) == ""
