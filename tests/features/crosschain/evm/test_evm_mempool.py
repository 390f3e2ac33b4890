"""Payments and sweeps on a chain with pending transactions and reorganisations."""

import pytest
import trio

from outcry.client import Wallet
from outcry.evm import sending
from outcry.features.crosschain.client.chains.base import AssetAmount
from outcry.features.crosschain.client.chains.faults import SweepPending
from tests.features.crosschain.evm.scene import STIPEND

pytestmark = pytest.mark.extras("anvil")


async def test_a_reorganised_payment_does_not_count_and_is_sent_again(anvil):
    anvil.rpc("evm_setAutomine", False)
    await anvil.pay()
    anvil.rpc("anvil_mine", 2)
    assert (anvil.holds(anvil.joint)[0], await anvil.final(confirmations=2)) == (100, 0)
    anvil.rpc("anvil_reorg", 2, [])
    assert anvil.holds(anvil.joint) == (0, 0)
    await anvil.pay()
    anvil.rpc("anvil_mine", 3)
    assert (await anvil.final(confirmations=2), anvil.sent()) == (100, 2)


async def test_a_payment_follows_rising_fees_with_the_same_nonce(anvil):
    anvil.rpc("evm_setAutomine", False)
    await anvil.pay()
    anvil.rpc("anvil_setNextBlockBaseFeePerGas", hex(30 * 10**9))
    anvil.rpc("evm_mine")
    assert anvil.holds(anvil.joint) == (0, 0)
    await anvil.pay()
    await anvil.pay()
    anvil.rpc("evm_mine")
    assert (anvil.holds(anvil.joint), len(anvil.signed), anvil.sent()) == ((100, STIPEND), 4, 2)


async def test_swaps_of_one_wallet_pay_at_once_even_if_endpoints_hide_the_mempool(anvil):
    anvil.rpc("evm_setAutomine", False)
    anvil.both_say(eth_getTransactionCount="0x0")
    joints, amount = [Wallet.create().address for _ in range(3)], AssetAmount(anvil.token, 5, 7)
    async with anvil.open() as chain, trio.open_nursery() as nursery:
        for joint in joints:
            nursery.start_soon(chain.pay, joint, amount, [], anvil.signed.append)
    anvil.rpc("evm_mine")
    assert [anvil.holds(joint) for joint in joints] == 3 * [(5, 7)]


async def test_a_repeated_sweep_gets_its_gas_once(anvil, monkeypatch):
    anvil.mint(anvil.joint, 100)
    anvil.rpc("evm_setAutomine", False)
    with monkeypatch.context() as patch:
        patch.setattr(sending, "RECEIPT_DEADLINE_S", 0)
        for _ in range(2):
            with pytest.raises(SweepPending):
                await anvil.sweep()
            assert anvil.sent() == 1
    anvil.rpc("evm_mine")
    anvil.rpc("evm_setAutomine", True)
    assert (await anvil.sweep(), anvil.sent()) == (100, 1)
