"""Balances, payments and sweeps on the embedded chain."""

import pytest

from outcry.client import Wallet
from outcry.client.faults import ChainRefused, InvalidKey, Reverted
from outcry.features.crosschain.client.chains import endpoints as chain_endpoints
from outcry.features.crosschain.client.chains import faults
from outcry.features.crosschain.client.chains.base import ChainAsset
from outcry.features.crosschain.client.chains.evm import JOINT_SENT_ITEMS_MAX
from outcry.features.crosschain.types.curves import SECP256K1
from outcry.primitives.evm.gas import OP_ORACLE
from outcry.routing.chain import ContractCall
from tests.features.crosschain.evm.scene import COIN, STIPEND
from tests.providers import Told
from tests.sizes import sized

pytestmark = pytest.mark.endpoint(finality_blocks=None, empty_block_s=None)  # tests steer both

long = pytest.mark.long
HUGE = hex(10**30)


@pytest.mark.long
async def test_a_token_is_paid_once_and_swept_with_its_stipend(scene):
    async with scene.open() as chain:
        cost = await chain.transfer_cost(scene.token)
    await scene.pay(gas=cost)
    await scene.pay(gas=cost)
    assert await scene.final() == 100
    assert [await scene.sweep(), await scene.sweep()] == [100, 0]
    assert (scene.holds(scene.to)[0], scene.holds(scene.joint), scene.sent()) == (100, (0, 0), 2)


async def test_only_the_traders_own_address_is_proven_and_a_token_is_no_receiver(scene):
    async with scene.open() as chain:
        assert chain.address_of(SECP256K1.point(scene.key.evm.secret)) == scene.joint
        assert chain.is_proven(chain.address, scene.wallet.account, b"", chain.prove_address(b""))
        assert not chain.is_proven(scene.to, scene.wallet.account, b"", b"")
        assert chain.parse_address(scene.to.lower()) == scene.to
        for wrong in scene.token, "0x" + 40 * "0", "bob":
            with pytest.raises(InvalidKey):
                chain.parse_address(wrong)


async def test_one_endpoint_cannot_make_a_payment_count(scene):
    scene.endpoints[0].lies["eth_call"] = "0x6"  # also the decimals
    assert await scene.final() == 0
    with pytest.raises(faults.InvalidChainSettings, match="twice"):
        await scene.final(endpoints=(scene.urls[0], scene.urls[0] + "/"))
    scene.endpoints[1].lies["eth_chainId"] = "0x5"
    with pytest.raises(faults.TooFewEndpoints, match="serves chain 5"):
        await scene.final()


@long
async def test_a_payment_counts_only_if_both_endpoints_have_finalized_it(scene):
    old = scene.rpc("eth_blockNumber")
    scene.mint(scene.joint, 7)
    lies = scene.endpoints[1].lies
    lies["eth_call"] = lambda honest, call, block: honest(call, block.replace("finalized", old))
    assert await scene.final() == 0


@long
async def test_listed_decimals_are_checked(scene):
    with pytest.raises(faults.InvalidChainSettings, match="6 decimals on side, not 18"):
        await scene.pay(assets=(COIN, ChainAsset("USDC", scene.token, 18, "USD")))
    scene.token = scene.to
    with pytest.raises(faults.InvalidChainSettings, match="no token USDC"):
        await scene.final()


@long
async def test_no_error_shows_an_endpoints_key(scene):
    def refuse(*_):
        raise Told(-32000, "the key SECRET99 is unknown")

    scene.both_say(eth_chainId=refuse)
    with pytest.raises(faults.TooFewEndpoints, match="is unknown") as caught:
        await scene.final(endpoints=tuple(f"{url}/SECRET99" for url in scene.urls))
    assert "SECRET" not in str(caught.value)


@long
@pytest.mark.parametrize("stored", sized([1], [0, 1, 2]))
async def test_a_payment_that_is_killed_arrives_once(scene, stored):
    def keep(raw):
        scene.signed += [raw][:stored]
        if len(scene.signed) == stored:
            raise OSError("killed")

    with pytest.raises(OSError, match="killed"):
        await scene.pay(keep=keep)
    assert scene.sent() == max(0, stored - 1)
    await scene.pay()
    assert (scene.holds(scene.joint), len(scene.signed)) == ((100, STIPEND), 2)


@long
async def test_endpoints_without_receipts_cause_no_second_payment(scene):
    await scene.pay(asset="")
    scene.both_say(eth_getTransactionReceipt=None)
    scene.endpoints[0].lies["eth_getBalance"] = "0x0"
    await scene.pay(asset="")
    assert (scene.sent(), len(scene.signed)) == (1, 1)


@long
async def test_a_taken_nonce_is_given_up_only_when_that_is_final(scene):
    def keep(raw):
        scene.signed.append(raw)
        scene.transact(ContractCall(scene.wallet.account), scene.wallet.evm)

    await scene.pay(keep=keep)
    await scene.pay(confirmations=1)
    assert len(scene.signed) == 1
    scene.rpc("evm_mine")
    await scene.pay(confirmations=1)
    assert scene.holds(scene.joint) == (100, STIPEND)


@long
async def test_no_stipend_is_sent_for_a_payment_that_cannot_succeed(scene):
    with pytest.raises(faults.ChainFundsShort, match=r"0\.001 USDC on side, and needs 0\.002"):
        await scene.pay(2_000)
    with pytest.raises(faults.ChainFundsShort, match="has 1 ETH"):
        await scene.pay(gas=10**18)
    scene.issue(frozen=scene.wallet.account)
    with pytest.raises(Reverted, match="frozen"):
        await scene.pay()
    scene.token = scene.contract("604436106006025f5260205ff3")  # false to a transfer, otherwise 6
    with pytest.raises(Reverted, match="false"):
        await scene.pay(1)
    scene.both_say(eth_gasPrice=HUGE)
    with pytest.raises(ChainRefused, match="gas costs"):
        await scene.pay(1)
    assert scene.signed == []


@long
async def test_a_frozen_payment_is_not_final_and_gets_no_gas(scene):
    scene.issue(frozen=scene.key.account)
    scene.mint(scene.joint, 100)
    assert await scene.final() == 0
    with pytest.raises(Reverted, match="frozen"):
        await scene.sweep()
    assert scene.sent() == 0


@long
async def test_a_contract_that_refuses_the_coin_can_receive_only_tokens(scene):
    unpayable = scene.contract("34156008575f5ffd5b")
    async with scene.open() as chain:
        await chain.check_receiver(scene.to, "")
        await chain.check_receiver(scene.contract("00"), "")
        await chain.check_receiver(unpayable, scene.token)
        with pytest.raises(faults.ReceiverUnusable, match="does not accept ETH on side"):
            await chain.check_receiver(unpayable, "")
    scene.wallet = Wallet.create()  # without the coin
    async with scene.open() as chain:
        await chain.check_receiver(scene.contract("00"), "")
        with pytest.raises(faults.ReceiverUnusable):
            await chain.check_receiver(scene.contract("5f5ffd"), "")


@long
async def test_a_receiver_that_cannot_send_or_get_a_token_is_refused(scene):
    scene.issue(frozen=scene.key.account)
    false_for_it = f"60043560601b60e01c63{scene.joint[2:10]}14156006025f5260205ff3"
    for token in scene.token, scene.contract(false_for_it):
        scene.token = token
        async with scene.open() as chain:
            await chain.check_receiver(scene.to, token)
            with pytest.raises(faults.ReceiverUnusable, match="USDC has frozen"):
                await chain.check_receiver(scene.joint, token)


@long
async def test_a_token_that_refuses_each_empty_transfer_shows_no_frozen_receiver(scene):
    scene.token = scene.contract("604436106006025f5260205ff3")
    async with scene.open() as chain:
        await chain.check_receiver(scene.to, scene.token)


@long
async def test_an_endpoint_that_lies_about_fees_costs_a_bounded_amount(scene):
    scene.mint(scene.joint, 100)
    async with scene.open() as chain:
        cost = await chain.transfer_cost(scene.token)
    scene.endpoints[0].lies |= {"eth_gasPrice": HUGE, "eth_estimateGas": HUGE}
    assert await scene.sweep() == 100
    assert 10**18 - scene.holds(scene.wallet.address)[1] < 4 * cost


@long
async def test_a_joint_address_that_was_emptied_gets_no_more_gas(scene):
    scene.mint(scene.joint, 100)
    used = {scene.joint: hex(JOINT_SENT_ITEMS_MAX + 1)}
    scene.both_say(eth_getTransactionCount=lambda _, address, _block: used.get(address, "0x0"))
    with pytest.raises(faults.ChainFundsShort, match="used before"):
        await scene.sweep()


@long
async def test_one_endpoint_can_neither_end_a_sweep_nor_choose_a_nonce(scene, monkeypatch):
    monkeypatch.setattr(chain_endpoints, "AGREEING_S_MAX", 0)
    scene.transact(ContractCall(scene.key.account, value=STIPEND))
    scene.endpoints[0].lies = {"eth_getBalance": "0x0"}
    with pytest.raises(faults.EndpointsDisagree):
        await scene.sweep("")
    scene.endpoints[0].lies = {"eth_getTransactionCount": "0x9"}
    with pytest.raises(faults.EndpointsDisagree):
        await scene.pay(asset="")


@long
async def test_a_contract_gets_the_coin_only_if_it_takes_it(scene):
    scene.to = scene.contract("5f5ffd")  # reverts
    await scene.pay()
    assert (await scene.sweep(), scene.holds(scene.joint)) == (100, (0, 0))
    scene.transact(ContractCall(scene.key.account, value=STIPEND))
    with pytest.raises(Reverted):
        await scene.sweep("")
    scene.to = scene.contract("345f55")  # stores the value
    assert await scene.sweep("") == scene.holds(scene.to)[1] > 0


@long
async def test_a_chain_without_a_base_fee_gets_legacy_transactions(scene):
    scene.both_say(eth_getBlockByNumber={})
    await scene.pay(asset="")
    await scene.pay(asset="")
    assert [raw[0] >= 0xC0 for raw in scene.signed] == [True]
    assert await scene.sweep("") == scene.holds(scene.to)[1] > 0


@long
async def test_a_sweep_leaves_the_data_fee_of_a_rollup(scene):
    scene.both_say(eth_call=lambda _, call, _block: {OP_ORACLE.hex(): hex(500)}[call["to"][2:]])
    scene.transact(ContractCall(scene.key.account, value=STIPEND))
    await scene.sweep("")
    assert (scene.holds(scene.joint)[1], await scene.sweep("")) == (1_000, 0)


@long
async def test_an_empty_wallet_learns_the_cost_of_a_transfer(scene):
    scene.wallet = Wallet.create()
    async with scene.open() as chain:
        assert await chain.transfer_cost(scene.token) > await chain.transfer_cost("") > 0
