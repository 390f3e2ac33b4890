"""A network that was founded without later tokens takes one."""

import pytest
import trio

from outcry.client.synchronous import Trader
from outcry.devnet.layout import Layout
from tests.features.tokens import journey
from tests.released.stored_network import unpack
from tests.released.test_network import reach_the_newest_version, running


@pytest.mark.cluster
@pytest.mark.long
def test_a_token_is_registered_deposited_traded_through_its_pool_and_withdrawn(tmp_path):
    stored, folder = unpack("f3b2682", tmp_path), tmp_path / "network"
    with running(folder) as up:
        trio.run(reach_the_newest_version, up["nodes"][0])
        url, evm = up["nodes"][0]["api"], Layout(folder).load().evm
        with (
            Trader.connect(url, stored.wallet("alice"), evm=evm) as alice,
            Trader.connect(url, stored.wallet("bob"), evm=evm) as bob,
        ):
            for trader in (alice, bob):
                trader.confirm(trader.authorize())
            contract = journey.deploy_link(evm, alice.wallet)
            alice.confirm(alice.tokens.propose("LINK", contract))
            number = journey.tried(alice)["LINK"].number
            motion = alice.tokens.admission(number, contract, size="0.01", payout_fee="0")
            for wallet in journey.operators(folder):
                if alice.tokens.proposals():
                    with Trader.connect(url, wallet) as operator:
                        operator.confirm(operator.validators.authorize_staking())
                        operator.confirm(operator.batch([motion]))
            journey.deposit_link(alice, evm)
            journey.trade_and_withdraw(alice, bob)
