"""The page's private notes, through a lying node."""

import pytest

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.types.actions import Shield
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.proxy import LyingNode
from tests.page.lying.scripts import Denier, Hider, Repeater, after_authorizing
from tests.page.lying.tabs import AnyKey, open_tabs
from tests.page.notes.test_private_money import moved
from tests.sizes import sized

pytestmark = pytest.mark.process

SHIELDING = Intent({Shield: 1}, {"USD": 101}, 101, grants=AnyKey(Scope.WITHDRAW | Scope.TRANSFER))


@pytest.fixture(scope="module")
def liar(node):
    with LyingNode(node) as lying:
        yield lying


@pytest.fixture(scope="module")
def tabs(liar):
    with open_tabs("ledgers.mjs", liar) as opened:
        yield opened


@pytest.fixture
def wallet(node, tabs):
    made = node.wallet(USD=1_000)
    assert tabs.call(made, ["enable"]) == ""
    return made


@pytest.mark.parametrize("lie", [Denier, lambda code: after_authorizing(Repeater(code, hides=99))])
def test_a_shielding_that_a_node_calls_refused_is_reported_as_open(liar, tabs, wallet, lie):
    with Judge(liar) as judge:
        case = judge.open(wallet.account, SHIELDING)
        failure = tabs.call(wallet, ["shield"], lie("E105"), pace=1)
        assert (judge.close(case), case.is_done) == ([], True), failure
    assert "may be executed anyway" in failure


def test_seeded_lies_cost_a_shielding_nothing_beyond_its_amount(liar, tabs, wallet):
    with Judge(liar) as judge:
        for seed in range(sized(1, 8)):
            case = judge.open(wallet.account, SHIELDING)
            lies = SeededLies(liar, seed, Wallet.create().account, delay_s_max=0.1)
            tabs.call(wallet, ["shield"], lies, has_stream=False)
            assert judge.close(case) == [], (seed, list(lies.told))


@pytest.mark.parametrize("is_passed_on", [True, False])
def test_a_private_payment_is_made_once_whatever_its_relayer_says(node, tabs, wallet, is_passed_on):
    hide = Hider(is_passed_on=is_passed_on)
    with Trader.connect(node.url, node.wallet(USD=1)) as other:
        payee = other.notes.wallet(Wallet.create())
        assert tabs.call(wallet, ["shield"], pace=1) == ""
        words = ["pay", payee.address]
        assert tabs.call(wallet, words, hide, pace=1).startswith("Refused")
        assert tabs.call(wallet, words, pace=1) == ""
        [request] = hide.held
        assert request.forward().json()["error"]["code"] == "E124"
        assert moved(payee, Kind.RECEIVED) == [10_000_000]
