"""The network of 0.2.0 upgrades. It was founded without later tokens, and then takes one."""

import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN, STAKE_TOKEN
from outcry.devnet.plan import Plan
from outcry.exchange.types.scopes import Scope
from outcry.node.genesis.document import deployment_of
from outcry.settlement import Deployer, dev_key
from tests.features.tokens import journey
from tests.released.checks import check_goes_on
from tests.released.stored_network import unpack
from tests.released.upgrading import upgrade
from tests.waiting import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.essential]

FUNDS_UNITS = 10**12  # for the fee, the bond of a market, and the pool


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return unpack("f3b2682", tmp_path_factory.mktemp("stored"))


@pytest.fixture(scope="module", autouse=True)
def cluster(stored):
    with Cluster(stored.layout.root) as cluster:
        cluster.prepare(Plan())
        upgrade(cluster)
        yield cluster


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(stored):
    check_goes_on(stored)


def test_a_token_is_registered_deposited_traded_through_its_pool_and_withdrawn(stored):
    url, evm = stored.api, stored.state.evm
    with (
        Trader.connect(url, stored.wallet("alice"), evm=evm) as alice,
        Trader.connect(url, stored.wallet("bob"), evm=evm) as bob,
    ):
        with Deployer(evm, dev_key(0)) as deployer:
            for token in (STAKE_TOKEN, DOLLAR_TOKEN):
                deposits = [(alice.address, FUNDS_UNITS), (bob.address, FUNDS_UNITS)]
                deployer.fund(deployment_of(alice.genesis), token, deposits)
            deployer.send_gas([alice.address], 10**18)
        wait_until(lambda: alice.account(bob.address).free(DOLLAR_TOKEN) >= FUNDS_UNITS)
        for trader in (alice, bob):
            trader.confirm(trader.authorize())
        contract = journey.deploy_link(evm, alice.wallet)
        alice.confirm(alice.tokens.propose("LINK", contract))
        number = journey.tried(alice)["LINK"].number
        motion = alice.tokens.admission(number, contract, size="0.01", payout_fee="0")
        for wallet in journey.operators(stored.layout.root):
            if alice.tokens.proposals():
                with Trader.connect(url, wallet) as operator:
                    operator.confirm(operator.authorize(Scope.STAKE))
                    operator.confirm(operator.batch([motion]))
        journey.deposit_link(alice, evm)
        journey.trade_and_withdraw(alice, bob)
