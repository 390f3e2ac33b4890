"""The page's proven markets, through a lying node."""

import pytest

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import SignedWithdrawal
from outcry.features.proven.types.actions import CancelProven, PayProven, PlaceProven
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.lying.truth import ON_CHAIN
from tests.page.lying.scripts import Denier, Repeater
from tests.page.lying.tabs import AnyKey, open_tabs
from tests.page.proven.ledger import proven_node
from tests.sizes import sized

pytestmark = pytest.mark.process

ORDER = Intent({PlaceProven: 1}, loses="0.06")
LEAVING = Intent({PayProven: 1}, loses=50, grants=AnyKey(Scope.WITHDRAW | Scope.TRANSFER))
CANCELLING = Intent({CancelProven: 1})
EVERYTHING = Intent(
    {PayProven: 1, CancelProven: 1, SignedWithdrawal: 1},
    {"USD": 10},
    loses=110,
    grants=AnyKey(Scope.WITHDRAW | Scope.TRADE | Scope.TRANSFER | Scope.CHAT),
)
ENTERING = {
    "wallet": Intent({}, {ON_CHAIN: 50}),
    "signed": Intent({SignedWithdrawal: 1}, {"USD": 50}, loses=1),
}
ROLLUP_S = 60
LOOKS = {"lied to": 6, "honest": 400}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with proven_node(tmp_path_factory.mktemp("network")) as running:
        yield running


def seeded(liar, seed):
    return SeededLies(liar, seed, Wallet.create().account, delay_s_max=0.1)


@pytest.mark.parametrize("source", sized(["signed"], ENTERING))
def test_a_move_reaches_the_owners_proven_account_once_after_any_lies(node, source):
    """The first move opens the account. For the second, the node names that of the seller."""

    def misname(request):
        if request.path != f"/v1/owners/{wallet.address.lower()}/proven":
            return None
        body = request.forward().json()
        return answer(body | {"accounts": [one | {"state_account": 1} for one in body["accounts"]]})

    def move(script):
        """Begin a move or go on with it, and follow it to its end through an honest node."""
        if failure := tabs.call(wallet, ["enter", source], script, has_stream=False, pace=1):
            return failure
        node.advance(ROLLUP_S)
        tabs.call(wallet, ["follow", LOOKS["lied to"]], script, has_stream=False, pace=1)
        return tabs.call(wallet, ["follow", LOOKS["honest"]], pace=1)

    wallet = node.wallet(USD=1_000)
    node.mint(wallet.address, USD=1_000)  # enough for a deposit that is wrongly repeated
    with LyingNode(node) as liar, Judge(liar) as judge, open_tabs("ledgers.mjs", liar) as tabs:
        assert tabs.call(wallet, ["enable"]) == ""
        lies = [seeded(liar, seed) for seed in range(sized(0, 6))]
        for script in honest, misname, *lies, Repeater("E104"):
            case = judge.open(wallet.account, ENTERING[source])
            if failure := move(script) and move(honest):
                assert "executed after all" in failure  # and is on its way to the wallet
            assert judge.close(case) == []
            assert sum((case.before.free - case.after.free).values()) == 50


def test_leaving_cancels_and_pays_a_proven_balance_once_after_any_lies(node):
    wallet = node.wallet(USD=10)
    node.mint(wallet.address, USD=100)
    with (
        Trader.connect(node.url, wallet, evm=node.evm) as owner,
        LyingNode(node) as liar,
        Judge(liar) as judge,
        open_tabs("ledgers.mjs", liar) as tabs,
    ):
        owner.confirm(owner.authorize())
        owner.proven.deposit("USD", 100)
        assert tabs.call(wallet, ["enable"]) == ""
        owner.confirm(owner.proven.buy("XOM-USD", 10, "0.9"))
        case = judge.open(wallet.account, CANCELLING)
        tabs.call(wallet, ["cancelOrders"], Repeater("E104", hides=100))
        assert (judge.close(case), case.is_done) == ([], True)
        owner.confirm(owner.proven.buy("XOM-USD", 10, "0.9"))
        case = judge.open(wallet.account, EVERYTHING)
        for script in seeded(liar, "leave"), Denier("E105"), honest:
            failure = tabs.call(wallet, ["leaveAll"], script, has_stream=False, pace=1)
        assert (judge.close(case), case.is_done, failure) == ([], True, "")


def test_orders_and_a_withdrawal_are_executed_once_and_within_their_limits(node):
    wallet = node.wallet(USD=10)
    node.mint(wallet.address, USD=100)
    with Trader.connect(node.url, wallet, evm=node.evm) as owner:
        owner.proven.deposit("USD", 100)
    with LyingNode(node) as liar, Judge(liar) as judge, open_tabs("ledgers.mjs", liar) as tabs:
        assert tabs.call(wallet, ["enable"]) == ""
        for script in Repeater("E104", hides=100), Repeater("E020", hides=100):
            case = judge.open(wallet.account, ORDER)
            failure = tabs.call(wallet, ["order"], script)
            assert (judge.close(case), case.is_done) == ([], True), failure
        for seed in range(sized(1, 30)):
            case = judge.open(wallet.account, ORDER)
            lies = seeded(liar, seed)
            tabs.call(wallet, ["order"], lies, has_stream=False)
            assert judge.close(case) == [], (seed, list(lies.told))
        case = judge.open(wallet.account, LEAVING)
        failures = [tabs.call(wallet, ["leave"], one, pace=1) for one in (Denier("E105"), honest)]
        assert (judge.close(case), case.is_done) == ([], True), failures
