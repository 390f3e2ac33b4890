"""A network that was founded without later tokens takes one."""

import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.creation import DOLLAR_TOKEN, STAKE_TOKEN
from outcry.devnet.layout import Layout
from outcry.exchange.types.scopes import Scope
from outcry.node.genesis.document import deployment_of
from outcry.settlement import Deployer, dev_key
from tests.features.tokens import journey
from tests.released.stored_network import unpack
from tests.released.test_network import running
from tests.waiting import wait_until

FUNDS_UNITS = 10**12  # for the fee, the bond of a market, and the pool


@pytest.mark.cluster
def test_a_token_is_registered_deposited_traded_through_its_pool_and_withdrawn(tmp_path):
    stored, folder = unpack("f3b2682", tmp_path), tmp_path / "network"
    with running(folder) as up:
        url, evm = up["nodes"][0]["api"], Layout(folder).load().evm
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
            for wallet in journey.operators(folder):
                if alice.tokens.proposals():
                    with Trader.connect(url, wallet) as operator:
                        operator.confirm(operator.authorize(Scope.STAKE))
                        operator.confirm(operator.batch([motion]))
            journey.deposit_link(alice, evm)
            journey.trade_and_withdraw(alice, bob)
