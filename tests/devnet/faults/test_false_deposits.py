"""A deposit that only one validator's chain shows is credited nowhere, and stops nobody."""

import httpx
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet.creation import DOLLAR_TOKEN, PLANS, first_deposits, insurance_deposit
from outcry.devnet.plan import Plan
from outcry.node.genesis.document import load_genesis
from outcry.node.settlement.signers import first_signers
from outcry.settlement import Chain, Deployer, dev_key
from outcry.settlement.evm import local_chain
from tests.devnet.faults.test_failures import BLOCKS_APART, wait_blocks

pytestmark = pytest.mark.cluster


@pytest.fixture
def other_chain(tmp_path):
    """A second chain, on which the same deployer puts the same contracts at the same addresses."""
    with local_chain(tmp_path / "evm") as url:
        yield url


async def deposit_on(url, signers, first, insurance, account):
    """A real deposit into the vault of that chain, after those of the true chain."""

    def deploy():
        with Deployer(url, dev_key(0)) as deployer:
            deployment = deployer.deploy(signers, list(PLANS), version=2)
            giver = Wallet.create()
            deployer.send_gas([giver.account], 10**18)
            deployer.mint(deployment, 1, giver.account, 10**12)
            deployer.fund(deployment, 0, first)
            deployer.fund(deployment, DOLLAR_TOKEN, [insurance])
            return deployment, giver

    deployment, giver = await trio.to_thread.run_sync(deploy)
    chain = Chain([url], deployment, key=giver.evm.secret)
    await chain.approve(1, 10**12)
    await chain.deposit(1, 10**12, account)
    chain.close()
    return deployment


async def test_a_deposit_that_one_reporter_invents_is_not_credited(outcry_clusters, other_chain):
    cluster = outcry_clusters(validators=4)
    state = cluster.state
    mallory, alice = (Wallet.from_hex(item.evm_secret) for item in state.traders[:2])
    genesis = load_genesis(cluster.layout.genesis)
    first, signers = first_deposits(genesis), first_signers(genesis)
    insurance = insurance_deposit(genesis, Plan())
    deployment = await deposit_on(other_chain, signers, first, insurance, mallory.account)
    assert deployment.vault == state.vault, "otherwise the liar would not even look at it"

    await trio.to_thread.run_sync(cluster.stop_node, "v3")
    config = cluster.layout.node("v3") / "config.toml"
    config.write_text(config.read_text().replace(state.evm, other_chain))
    await trio.to_thread.run_sync(cluster.start_node, "v3")
    async with httpx.AsyncClient(trust_env=False) as http:
        with trio.fail_after(60):
            while True:
                liar = (await http.get(f"{cluster.node('v3').api}/v1/status")).json()
                if liar["evm"]["entries_seen"] == len(first) + 2:
                    break
                await trio.sleep(0.1)
        await wait_blocks(cluster, "v3", BLOCKS_APART)
        for node in state.nodes:
            seen = await http.get(f"{node.api}/v1/accounts/{mallory.address}")
            assert seen.status_code == 404
            assert seen.json()["error"]["code"] == "E108"

    async with Trader.connect(cluster.node("v0").api, alice, evm=state.evm) as trader:
        await trader.wait_credited(await trader.deposit("USD", "5"))
        (balance,) = [item for item in await trader.balances() if item.symbol == "USD"]
        assert balance.free == 5 * 10**6
