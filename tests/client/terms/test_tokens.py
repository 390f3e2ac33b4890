"""Nothing is signed or sent with the terms of a later token on one node's word."""

import pytest

from outcry.client import Scope, TermsContradicted, TermsUnconfirmed
from outcry.client.synchronous import Trader
from outcry.routing.settings import RoutingSettings
from outcry.routing.tokens import TokenList
from outcry.testing import local_node
from tests.client.terms.conftest import altering
from tests.features.tokens import journey

pytestmark = pytest.mark.long
THIEF = "0x" + "07" * 20


def altering_link(**fields):
    return altering("/v1/markets", lambda found: found["later_tokens"][0].update(fields))


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tokens") / "network"
    with local_node(folder, vault=True, realtime=True) as node:
        node.operator = journey.operators(folder)[0]
        yield node


@pytest.fixture(scope="module")
def opener(node):
    """Who has proposed LINK, with a payout fee of 0.01, and deposited it without a question."""
    with (
        Trader.connect(node.url, node.wallet(XOM=5_000), evm=node.evm) as trader,
        Trader.connect(node.url, node.operator) as operator,
    ):
        node.mint(trader.address)
        for one in trader, operator:
            one.confirm(one.authorize(~Scope(0)))
        contract = journey.deploy_link(node.evm, trader.wallet)
        trader.confirm(trader.tokens.propose("LINK", contract))
        number = journey.tried(trader)["LINK"].number
        motion = operator.tokens.admission(number, contract, size="0.01", payout_fee="0.01")
        operator.confirm(operator.batch([motion]))
        journey.deposit_link(trader, node.evm)
        yield trader


@pytest.fixture
def wallet(wallet, opener):
    opener.confirm(opener.pay("LINK", 10, wallet.account))
    return wallet


def test_a_payment_needs_the_chain_or_a_confirmation(connect, node, opener):
    with pytest.raises(TermsUnconfirmed):
        connect().pay("LINK", 1, opener.address)
    assert connect(evm=node.evm).pay("LINK", 1, opener.address).receipt


@pytest.mark.parametrize("lie", [{"contract": THIEF}, {"scale": 10}, {"decimals": 8}])
def test_the_chain_contradicts_a_false_token_even_if_it_was_accepted(connect, liar, node, lie):
    liar.script = altering_link(**lie)
    trader = connect(evm=node.evm, approve_terms=bool)
    with pytest.raises(TermsContradicted):
        trader.transfer("LINK", 1, 1)
    connect().accept_terms("LINK")
    for send in trader.chain.deposit, trader.chain.approve:
        with pytest.raises(TermsContradicted):
            send(trader.known_tokens.find("LINK")[0], 1)
    assert trader.chain.statistics().transactions == 0


def test_the_chain_confirms_no_token_under_another_symbol(connect, liar, node):
    liar.script = altering_link(symbol="UNI")
    with pytest.raises(TermsUnconfirmed):
        connect(evm=node.evm).transfer("UNI", 1, 1)


def test_a_swap_knows_no_token_whose_contract_one_node_tells(connect, liar):
    liar.script = altering_link(contract=THIEF)
    trader = connect()._real
    settings = RoutingSettings(chain_id=trader.genesis.exchange.chain_id, endpoints=(), coin="GAS")
    assert "LINK" not in [token.symbol for token in TokenList.load(settings, trader)]


def test_a_withdrawal_offers_no_fee_that_one_node_tells(connect, liar):
    connect().accept_terms("LINK")
    assert connect().withdraw("LINK", 1).receipt
    liar.script = altering_link(payout_fee_units=2 * 10**6)
    with pytest.raises(TermsUnconfirmed, match="a fee of your own"):
        connect().withdraw("LINK", 4)
    assert connect().withdraw("LINK", 4, fee="0.01").receipt
    assert connect().withdraw("LINK", 4, fee=2).receipt


def test_withdrawing_everything_needs_no_confirmation_and_pays_no_liar(connect, liar):
    liar.script = altering_link(payout_fee_units=5 * 10**6)
    trader = connect()
    trader.confirm(trader.transfer("USD", 1, 1))
    plan = trader.plan_withdraw_all()
    assert "LINK" not in plan.costs
    assert not trader.withdraw_all(plan).failed
    assert not any(one.free for one in trader.all_balances())
