"""The page's private withdrawals, loans and funds, and its leaving dialog, through a lying node."""

from collections import Counter
from contextlib import contextmanager

import pytest

from outcry.client import Scope, Wallet
from outcry.features.funds.types.actions import CancelTicket, JoinQueue
from outcry.features.notes.client.spender import spending_key_of
from outcry.features.notes.lib.records import Kind
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.proxy import LyingNode
from tests.page.lying.scripts import Denier, Hider, changing
from tests.page.lying.tabs import AnyKey, open_tabs
from tests.page.portfolio.conftest import node  # noqa: F401
from tests.people import person
from tests.sizes import sized

pytestmark = pytest.mark.process

USD, ETH = 10**6, 10**8
SHARES = 200_000_000
ROOT_AGE_S = 60  # a redemption of shares waits so long
SPENDS = {
    "unshield": (["pay"], Kind.WITHDRAWN, 10 * USD),
    "lend": (["loan", "lend", "100"], Kind.LENT, 100 * USD),
    "redeem": (["loan", "redeem", "50"], Kind.REDEEMED, 50 * USD),
    "add collateral": (["loan", "add", "0.1"], Kind.PLEDGED, ETH // 10),
    "borrow": (["loan", "borrow", "20"], Kind.BORROWED, 20 * USD),
    "repay": (["loan", "repay", "10"], Kind.REPAID, 10 * USD),
    "take out": (["loan", "takeOut", "0.05"], Kind.TAKEN_OUT, ETH // 20),
    "open a loan": (["loan", "open", ""], Kind.OPENED, 0),
    "buy shares": (["shares", "buy"], Kind.BOUGHT, SHARES),
    "redeem shares": (["shares", "redeem"], Kind.REDEEMED, SHARES),
}
"""By name: the words of ledgers.mjs, and the one movement that the user means, with its units."""
TICKET = Intent(
    {JoinQueue: 1}, {"USD": 520, "XOM": 500}, 20, grants=AnyKey(Scope.WITHDRAW | Scope.TRANSFER)
)
CANCELLING = Intent({CancelTicket: 1})


@pytest.fixture(scope="module")
def liar(node):  # noqa: F811
    with LyingNode(node) as lying:
        yield lying


@pytest.fixture(scope="module")
def tabs(liar):
    with open_tabs("ledgers.mjs", liar) as opened:
        yield opened


@contextmanager
def borrower(liar, tabs, *parts):
    """A trader of the SDK with notes, lent money and a loan, whose keys the page has too."""
    with person.invested(liar.node, person.notes, person.loans, *parts) as trader:
        assert tabs.call(trader.wallet, ["enable"]) == ""
        assert tabs.call(trader.wallet, ["unlock", spending_key_of(trader.wallet).text()]) == ""
        yield trader


@pytest.fixture(scope="module")
def ann(liar, tabs):
    """A borrower who has notes enough for all tests that leave her something."""
    with borrower(liar, tabs, person.other_lender) as trader:
        for token in "USD", "XOM":
            trader.confirm(trader.notes.shield(token, 10_000))
        yield trader


@pytest.fixture
def leaver(liar, tabs):
    with borrower(liar, tabs, person.other_lender) as trader:
        yield trader


def seeded(liar, seed):
    return SeededLies(liar, seed, Wallet.create().account, delay_s_max=0.1)


@pytest.mark.parametrize("name", sized(["unshield", "borrow"], SPENDS))
def test_notes_are_spent_once_and_as_meant_after_any_lies(liar, tabs, ann, name):
    (words, kind, units), private = SPENDS[name], ann.notes.wallet(ann.wallet)
    hider = Hider()
    for script in hider, *(seeded(liar, f"{name} {seed}") for seed in range(sized(1, 4))):
        if name == "redeem shares":
            assert tabs.call(ann.wallet, ["shares", "buy"], pace=1) == ""
            liar.node.advance(ROOT_AGE_S, step=5)
        known = len(private.history())
        if tabs.call(ann.wallet, words, script, has_stream=script is hider, pace=1):
            assert tabs.call(ann.wallet, words, pace=1) == ""
        for request in getattr(script, "held", []):
            assert request.forward().json()["error"]["code"] == "E124"
        new = private.history()[:-known]
        assert [one.units for one in new if one.kind is kind] == [pytest.approx(units, rel=0.01)]
    assert hider.held


def test_a_ticket_is_taken_and_cancelled_once_whatever_a_node_says(liar, tabs, ann):
    scripts = [Denier("E105"), *(seeded(liar, seed) for seed in range(sized(0, 8)))]
    with Judge(liar) as judge:
        for script in scripts:
            for words, intent in (["shares", "ticket"], TICKET), (["cancelTicket"], CANCELLING):
                case = judge.open(ann.address, intent)
                tabs.call(ann.wallet, words, script, has_stream=False, pace=1)
                tabs.call(ann.wallet, words, pace=1)
                assert (judge.close(case), case.is_done) == ([], True)


def test_a_false_index_cannot_enlarge_a_loan(tabs, ann):
    """The node lies while the form is filled in, and tells the truth when the proof is made."""
    asked = Counter()

    def shrink(loans):
        asked["loans"] += 1
        loans["lenders"]["index"] //= 10 if asked["loans"] == 1 else 1

    private = ann.notes.wallet(ann.wallet)
    known = len(private.history())
    failure = tabs.call(ann.wallet, ["loan", "borrow", "20"], changing("/v1/loans", shrink), pace=1)
    assert private.history()[:-known] == []
    assert "interest index" in failure


def refuse_a_surcharge(liar, tabs, leaver):
    """The node names a surcharge only after the plan was confirmed."""

    def charge(loans):
        for asset in loans["pledges"]:
            asset["take_out_surcharge"] = 4 * ETH // 10 if liar.captured else 0

    liar.captured.clear()
    failure = tabs.call(leaver.wallet, ["leaveAll"], changing("/v1/loans", charge), pace=1)
    history = leaver.notes.wallet(leaver.wallet).history()
    assert [one.fee for one in history if one.kind is Kind.TAKEN_OUT] == []
    assert "surcharge" in failure


def test_leaving_moves_all_private_money_to_its_owner_after_any_lies(liar, tabs, leaver):
    private = leaver.notes.wallet(leaver.wallet)
    refuse_a_surcharge(liar, tabs, leaver)
    for script in seeded(liar, "leave"), Hider():
        tabs.call(leaver.wallet, ["leaveAll"], script, has_stream=False, pace=1)
        liar.deliver_all()
    assert tabs.call(leaver.wallet, ["leaveAll"], pace=1) == ""
    moved = [one for one in private.history() if one.kind in (Kind.WITHDRAWN, Kind.PAID)]
    assert {one.account for one in moved} == {leaver.address}
    assert [one.what for one in leaver.plan_withdraw_all().steps if one.place != "transit"] == []
    assert leaver.withdrawals_to_others() == []


@pytest.mark.parametrize("node", ["the only lender"], indirect=True)
def test_a_part_of_the_lent_money_repays_the_loan_that_holds_the_rest(liar, tabs):
    with borrower(liar, tabs) as trader:
        person.keep_too_little_to_repay(trader)
        assert tabs.call(trader.wallet, ["leaveAll"], pace=1) == ""
        left = trader.plan_withdraw_all()
    assert {one.place for one in (*left.steps, *left.waiting)} & {"loan", "lending"} == set()
