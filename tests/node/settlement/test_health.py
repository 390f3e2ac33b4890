"""A node and the SDK notice when money cannot leave the vault."""

from types import SimpleNamespace

import httpx
import pytest

from outcry.cli.doctor.vault_checks import check_finality
from outcry.client import Wallet
from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ChainRefused, TokenUnpayable
from outcry.client.synchronous import Trader
from outcry.node.config import EvmSection, load_config
from outcry.node.creation import write_config
from outcry.node.settlement import health
from outcry.primitives.text.intervals import HOUR_MS
from outcry.settlement import Chain, TokenDeployment
from outcry.settlement.evm import local_chain
from outcry.testing import LocalNode
from tests.client.single_node import PLANS, _found
from tests.node.settlement.issuer import Issuer
from tests.waiting import wait_until

NOBODY = bytes(20)


@pytest.fixture
def scene(tmp_path, monkeypatch):
    monkeypatch.setattr(health, "CHECK_PAUSE_S", 0.2)
    with local_chain(tmp_path / "chain") as evm:
        issuer, wallet = Issuer(evm), Wallet.create()
        tokens = [TokenDeployment("USD", issuer.address, 4, 100), PLANS[1]]
        config, bank = _found(tmp_path, evm, HOUR_MS, tokens=tokens)
        bank.fund(wallet, 1_000 * 10**4)
        with LocalNode(config, "secret", realtime=True) as node:
            node.advance(0)
            with Trader.connect(node.url, wallet, evm=evm) as trader:
                yield SimpleNamespace(node=node, trader=trader, issuer=issuer)


def probes(node):
    paths = "/v1/health", "/readyz", "/livez"
    return [httpx.get(node.url + path, trust_env=False, timeout=60).status_code for path in paths]


@pytest.mark.long
def test_no_money_is_sent_in_a_token_that_the_vault_cannot_pay(scene):
    trader, issuer, vault = scene.trader, scene.issuer, scene.node.genesis.vault
    issuer.freeze(vault)
    with pytest.raises(TokenUnpayable, match="could not come out"):
        trader.deposit("USD", 100)  # into an empty vault
    issuer.freeze(NOBODY)
    trader.wait_credited(trader.deposit("USD", 100))

    issuer.freeze(vault)
    wait_until(lambda: trader.status().evm.unpayable)
    with Trader.connect(scene.node.url, trader.wallet) as without_endpoint:
        for one in trader, without_endpoint:
            with pytest.raises(TokenUnpayable, match="stays in your account"):
                one.withdraw("USD", 10)
    assert probes(scene.node) == [200, 200, 200]
    issuer.freeze(NOBODY)
    wait_until(lambda: not trader.status().evm.unpayable)

    issuer.seize_half(vault)
    wait_until(lambda: trader.status().evm.unpayable)
    with pytest.raises(TokenUnpayable, match="holds only 50% of the USD"):
        trader.deposit("USD", 100)
    trader.confirm(trader.withdraw("USD", 10))


@pytest.mark.long
def test_a_deposit_relies_on_the_node_if_its_endpoint_simulates_no_payment(scene, monkeypatch):
    trader, vault, call = scene.trader, scene.node.genesis.vault, Rpc.call

    async def refuse_calls_from_the_vault(rpc, method, *params):
        if method == "eth_call" and params[0].get("from", "").lower() == f"0x{vault.hex()}":
            raise ChainRefused("eth_call: sender not an eoa")
        return await call(rpc, method, *params)

    monkeypatch.setattr(Rpc, "call", refuse_calls_from_the_vault)
    trader.wait_credited(trader.deposit("USD", 100))
    scene.issuer.freeze(vault)
    wait_until(lambda: trader.status().evm.unpayable)
    with pytest.raises(TokenUnpayable, match="could not come out"):
        trader.deposit("USD", 100)


@pytest.mark.long
def test_a_node_is_unhealthy_but_ready_while_the_vault_refuses_a_rollup_block(scene, monkeypatch):
    trader, post = scene.trader, Chain.post_rollup

    async def post_without_signers(chain, statement, parts, signers, _absent, signature):
        return await post(chain, statement, parts, signers, 1, signature)

    trader.wait_credited(trader.deposit("USD", 100))
    with monkeypatch.context() as patch:
        patch.setattr(Chain, "post_rollup", post_without_signers)
        trader.confirm(trader.withdraw("USD", 10))
        assert "the vault refuses rollup block" in wait_until(lambda: trader.status().evm.trouble)
        assert probes(scene.node) == [503, 200, 200]
    wait_until(lambda: probes(scene.node) == [200, 200, 200])


@pytest.mark.long
def test_a_forged_rollup_block_makes_a_node_unhealthy_and_stops_deposits(scene, monkeypatch):
    monkeypatch.setattr("outcry.node.settlement.disputes.Disputes.forged", 1)
    assert "is forged" in wait_until(lambda: scene.trader.status().evm.trouble)
    assert probes(scene.node) == [503, 200, 200]
    with pytest.raises(TokenUnpayable, match="is forged"):
        scene.trader.deposit("USD", 100)


def test_a_new_configuration_waits_for_finality_and_an_old_one_gets_a_warning(tmp_path):
    write_config(tmp_path / "node.toml", {"node.name": "ann"})
    new = load_config(tmp_path / "node.toml").evm
    old = EvmSection(new.endpoints, 12)
    assert new.confirmations == EvmSection(new.endpoints).confirmations == "finalized"
    assert [one.state for one in check_finality(8453, old.confirmations)] == ["warn"]
    assert not [*check_finality(8453, new.confirmations), *check_finality(31_337, 0)]
