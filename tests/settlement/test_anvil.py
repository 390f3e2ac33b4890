"""The same contracts and the same chain object over anvil, where its binary is at hand."""

import subprocess

import httpx
import pytest

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.balances import balance_leaf
from outcry.primitives.secp256k1 import EvmKey
from outcry.settlement import Chain, Deployer, RollupStatement, TokenPlan, dev_key, wait_ready
from outcry.settlement.anvil import anvil_command

CHAIN_ID = 31_337
SILENCE_S = 1_000


def start(command):
    return subprocess.Popen(command)


@pytest.mark.extras("anvil")
@pytest.mark.parametrize("rules", ["prague", "osaka"])
async def test_the_whole_way_goes_over_anvil(tmp_path, free_port, anvil_binary, rules):
    url = f"http://127.0.0.1:{free_port}"
    process = start(anvil_command(anvil_binary, free_port, tmp_path, CHAIN_ID, rules=rules))
    try:
        assert await wait_ready(url, deadline_s=20) == CHAIN_ID
        keys = [bls.AnchorKey(bytes([i]) * 32) for i in range(4)]
        signers = [(key.public, 1) for key in keys]
        trader = EvmKey(dev_key(1))
        with Deployer(url, dev_key(0)) as deployer:
            plan = TokenPlan("USD", "Test dollar", 6, 100)
            deployment = deployer.deploy(signers, [plan], silence_s=SILENCE_S, version=2)
            deployer.mint(deployment, 0, trader.address, 1_000)
        chain = Chain([url], deployment, key=trader.secret)
        await chain.approve(0, 1_000)
        await chain.deposit(0, 1_000, trader.address)
        view = await chain.entries_view(0, 10)
        assert [entry.units for entry in view.entries] == [1_000]
        statement = RollupStatement(
            chain_id=CHAIN_ID,
            vault=deployment.vault_bytes,
            number=1,
            height=1,
            state_root=bytes(32),
            balance_root=balance_leaf(0, trader.address, [1_000]),
            withdrawal_root=bytes(32),
            entries=1,
            accumulator=view.accumulator,
            data_hash=anchors.data_hash([b"first", b"last"]),
            signers_hash=anchors.signers_hash(signers),
        )
        signature = bls.aggregate([key.sign(statement.digest()) for key in keys[:3]])
        await chain.post_rollup(statement, [b"first", b"last"], signers, 0b1000, signature)
        last = await chain.last_rollup()
        assert (last.number, last.balance_root) == (1, statement.balance_root)
        later = {"jsonrpc": "2.0", "id": 1, "method": "evm_increaseTime", "params": [2 * SILENCE_S]}
        async with httpx.AsyncClient(trust_env=False) as http:
            assert "result" in (await http.post(url, json=later)).json()
        await chain.send_wei(trader.address, 1)  # estimates are of the time of the newest block
        await chain.stop()
        await chain.exit(0, trader.address, [1_000], 0, [])
        assert await chain.token_balance(0, trader.address) == 1_000 * plan.scale
        chain.close()
    finally:
        process.terminate()
        process.wait()
