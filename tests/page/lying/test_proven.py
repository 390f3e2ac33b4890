"""The page's proven markets, through a lying node."""

import pytest

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.features.proven.types.actions import PayProven, PlaceProven
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.proxy import LyingNode, honest
from tests.page.lying.scripts import Denier, Repeater
from tests.page.lying.tabs import AnyKey, open_tabs
from tests.page.proven.test_proven_markets import cluster, node  # noqa: F401
from tests.sizes import sized

pytestmark = pytest.mark.process

ORDER = Intent({PlaceProven: 1}, loses="0.06")
LEAVING = Intent({PayProven: 1}, loses=50, grants=AnyKey(Scope.WITHDRAW | Scope.TRANSFER))


@pytest.mark.usefixtures("cluster")
def test_orders_and_a_withdrawal_are_executed_once_and_within_their_limits(node):  # noqa: F811
    wallet = node.wallet(USD=10)
    node.mint(wallet.address, USD=100)
    with Trader.connect(node.url, wallet, evm=node.evm) as owner:
        owner.proven.deposit("USD", 100)
    with LyingNode(node) as liar, Judge(liar) as judge, open_tabs("ledgers.mjs", liar) as tabs:
        assert tabs.call(wallet, ["enable"]) == ""
        for script in honest, Repeater("E104", hides=100), Repeater("E020", hides=100):
            case = judge.open(wallet.account, ORDER)
            failure = tabs.call(wallet, ["order"], script)
            assert (judge.close(case), case.is_done) == ([], True), failure
        for seed in range(sized(4, 30)):
            case = judge.open(wallet.account, ORDER)
            lies = SeededLies(liar, seed, Wallet.create().account, delay_s_max=0.1)
            tabs.call(wallet, ["order"], lies, has_stream=False)
            assert judge.close(case) == [], (seed, list(lies.told))
        case = judge.open(wallet.account, LEAVING)
        failures = [tabs.call(wallet, ["leave"], one, pace=1) for one in (Denier("E105"), honest)]
        assert (judge.close(case), case.is_done) == ([], True), failures
