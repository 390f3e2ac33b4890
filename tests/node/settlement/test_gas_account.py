"""A validator knows for how many rollup blocks its own account pays."""

import pytest

from outcry.node.settlement.gas_account import ROLLUP_GAS, ROLLUPS_MIN, GasAccount, rollups_paid
from outcry.primitives.bls import AnchorKey
from outcry.settlement import Chain, Deployer, dev_key
from outcry.settlement.evm import local_chain
from tests.client.single_node import GAS_WEI, PLANS

GWEI = 10**9


@pytest.fixture
def chain(tmp_path):
    """A chain with a vault, and an account on it that owns nothing."""
    with local_chain(tmp_path) as url:
        with Deployer(url, dev_key(0)) as deployer:
            vault = deployer.deploy([(AnchorKey(b"\x0a" * 32).public, 1)], PLANS, version=2)
        found = Chain([url], vault, key=b"\x0e" * 32)
        yield url, found
        found.close()


def test_an_account_must_hold_more_than_a_rollup_block_costs():
    cost = ROLLUP_GAS * GWEI
    assert [rollups_paid(part * cost // 2, GWEI) for part in (0, 4, 5, 7, 25)] == [0, 0, 1, 2, 11]


async def test_gas_that_comes_is_seen(chain):
    url, found = chain
    gas_account = GasAccount(found, found.address)
    assert gas_account.statistics().rollups is None
    await gas_account.look()
    assert (gas_account.seen.coins, gas_account.seen.rollups) == (0, 0)
    with Deployer(url, dev_key(0)) as deployer:
        deployer.send_gas([found.address], GAS_WEI)
    await gas_account.look()
    assert gas_account.seen.account == "0x" + found.address.hex()
    assert gas_account.statistics().coins == 1
    assert gas_account.statistics().rollups > ROLLUPS_MIN
