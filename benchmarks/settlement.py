"""The gas of a trade and the time of a withdrawal: `python -m benchmarks.settlement [ROWS.json]`.

A thousand accounts make a thousand trades. The rollup block with their balances is sent to a real
vault with sixteen signers, and its gas is divided by the number of trades. The reference is made of
Loopring's published figures: 28 bytes a trade, at the 40 gas that a byte costs since EIP-7623, and
220,000 gas for the rest of a block of a thousand trades.

Then the balances of a million accounts are computed from the chain's data, as `outcry settlement
rebuild` does, and brought up to date.

At last a network of four validators sends a rollup block a second to an anvil with a block a
second, and a trader withdraws again and again. This part is skipped if there is no anvil.

The rate of the vault's inbox is not part of this. Three of four validators on one busy machine
executed 28 entries a second, in one run of a devnet with `confirmations = 12` and a backlog of
1,500 entries of 1,024 bytes.
"""

import random
import sys
import tempfile
import time
from functools import partial
from pathlib import Path
from statistics import median

import httpx
import trio
from web3 import Web3

from benchmarks.engine import OurExchange
from benchmarks.rows import Row, show, write
from benchmarks.support.logs import quiet_logs
from benchmarks.support.workload import generate
from outcry import settlement
from outcry.client import Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.devnet.processes import reserve_port
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.balances import Balances, Leaf, encode_changes
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.settlement import publication
from outcry.settlement.anvil import find_anvil
from outcry.settlement.evm_process import evm_command, wait_ready

TRADES = 1_000
SIGNERS = 16
WINDOW_S = 7_200
LOOPRING_BYTES = 28.0  # a trade; https://github.com/Loopring/protocols, design of version 3
GAS_PER_BYTE = 40  # that is not zero, in a transaction with much data (EIP-7623)
LOOPRING_GAS = LOOPRING_BYTES * GAS_PER_BYTE + 220_000 / TRADES
ACCOUNTS = 1_000_000
CHANGED = 1_000
UPDATE_MS_MAX = 200.0  # what is asked for
WITHDRAWALS = 20
RECEIVED_S_MAX = 3.0  # likewise, from the request to the tokens on the chain
BLOCK_S = 1  # of anvil
CHAIN_ID = 31_337
LOOK_S = 0.02
START_S_MAX = 60.0
_BLOCK_MESSAGES = 100


def measure() -> list[Row]:
    """All rows; every process that was started is stopped at the end."""
    quiet_logs()
    data = _published()
    per_trade, size = trio.run(gas_of, [data]) / TRADES, len(data) / TRADES
    rows = [
        _row("published for one trade", size, "Loopring", LOOPRING_BYTES, "bytes"),
        _row("gas for one trade", per_trade, "Loopring", LOOPRING_GAS, "gas"),
        *_balances(),
    ]
    if find_anvil() is None:
        print("withdrawals are not timed, because there is no anvil; make setup-extras installs it")
        return rows
    times = trio.run(_withdraw)
    took = median(times)
    name, ratio = "withdrawal: request to receipt of the tokens, p50", took / RECEIVED_S_MAX
    rows.append(Row(name, round(took, 3), "limit", RECEIVED_S_MAX, round(ratio, 3), "s", times))
    return rows


def _row(name: str, value: float, peer: str, its: float, unit: str) -> Row:
    return Row(name, round(value, 3), peer, its, round(value / its, 3), unit, [value])


def _published() -> bytes:
    """The data that a rollup block publishes after a thousand trades of a thousand accounts."""
    driver = OurExchange()
    exchange, fills = driver.exchange, 0
    exchange.rollups.cut()
    messages = generate("crossing", messages=4 * TRADES, seed=1).messages
    while fills < TRADES:
        driver.apply(driver.prepare(messages[:_BLOCK_MESSAGES]))
        del messages[:_BLOCK_MESSAGES]
        fills += driver.collect()[0]
    rollup = exchange.rollups.cut()
    [data] = publication.parts(rollup.withdrawals, rollup.changes)
    return data


async def gas_of(parts: list[bytes]) -> int:
    """The gas of all transactions that bring a rollup block with these parts to the third vault.

    The rollup block changes neither the guard's tree nor an allowance.
    """
    keys = [bls.AnchorKey(bytes([number]) * 32) for number in range(SIGNERS)]
    signers = [(key.public, 1) for key in keys]
    with tempfile.TemporaryDirectory() as name:
        port = reserve_port()
        url = f"http://127.0.0.1:{port}"
        command = evm_command("embedded", port, Path(name), CHAIN_ID)
        async with trio.open_nursery() as nursery:
            process = await nursery.start(partial(trio.run_process, command, capture_stderr=True))
            await wait_ready(url, START_S_MAX)
            with settlement.Deployer(url, settlement.dev_key(0)) as deployer:
                plans = [
                    settlement.TokenPlan("BASE", "Base", 6, 1),
                    settlement.TokenPlan("QUOTE", "Quote", 6, 1),
                ]
                guard = settlement.GuardPlan(anchors.keccak(b"validators"), {})
                deploy = partial(
                    deployer.deploy, version=GUARDED_VERSION, guard=guard, window_s=WINDOW_S
                )
                deployment = await trio.to_thread.run_sync(deploy, signers, plans)
            chain = settlement.Chain([url], deployment, key=settlement.dev_key(0))
            blocks = []
            for number, data in (1, parts[-1:]), (2, parts):  # the first one pays for new storage
                statement = settlement.RollupStatement(
                    CHAIN_ID,
                    deployment.vault_bytes,
                    number,
                    number,
                    anchors.keccak(b"state"),
                    anchors.keccak(b"balances"),
                    bytes(32),
                    0,
                    bytes(32),
                    anchors.data_hash(data),
                    anchors.signers_hash(signers),
                )
                signature = bls.aggregate([key.sign(statement.digest()) for key in keys])
                blocks.append(
                    (await chain.post_rollup(statement, data, signers, 0, signature)).block
                )
            gas = await chain.inspect(partial(_gas_used, range(blocks[0] + 1, blocks[1] + 1)))
            chain.close()
            process.terminate()
            nursery.cancel_scope.cancel()
    return gas


def _gas_used(blocks: range, web3: Web3) -> int:
    return sum(web3.eth.get_block(number)["gasUsed"] for number in blocks)


def _balances(accounts: int = ACCOUNTS) -> list[Row]:
    """Compute all balances from what rollup blocks published, then those of blocks that follow.

    In processor time. A validator updates the same tree for each rollup block.
    """
    balances, dice = Balances(tokens=2), random.Random(1)
    nothing: Leaf = (b"", (0, 0))
    leaves: list[Leaf] = [(index.to_bytes(20, "big"), (1, index)) for index in range(accounts)]
    first = encode_changes((index, nothing, leaf) for index, leaf in enumerate(leaves))
    began = time.process_time()
    balances.apply(first)
    all_s, times = time.process_time() - began, []
    for turn in range(2, 7):
        touched = sorted(dice.sample(range(accounts), min(accounts, CHANGED)))
        changes = encode_changes(
            (index, balances.leaf(index), (leaves[index][0], (turn, index))) for index in touched
        )
        began = time.process_time()
        balances.apply(changes)
        times.append(1_000 * (time.process_time() - began))
    took = round(median(times), 1)
    name, ratio = f"{CHANGED:,} of {accounts:,} balances", round(took / UPDATE_MS_MAX, 3)
    return [
        Row(f"{accounts:,} balances from the chain", round(all_s, 1), "", None, None, "s", [all_s]),
        Row(name, took, "limit", UPDATE_MS_MAX, ratio, "ms", times),
    ]


async def _withdraw() -> list[float]:
    """Seconds from each request to the tokens, on an anvil with a block a second."""
    with tempfile.TemporaryDirectory() as name, Cluster(Path(name) / "cluster") as cluster:
        plan = Plan(validators=4, traders=1, evm_kind="anvil", rollup_interval_ms=1_000)
        await trio.to_thread.run_sync(cluster.up, plan)
        state = cluster.state
        wallet, api = Wallet.from_hex(state.traders[0].evm_secret), cluster.node("v0").api
        async with Trader.connect(api, wallet, evm=state.evm) as trader:
            await trader.wait_credited(await trader.deposit("USD", "1000"))
            await trader.wait_executed((await trader.authorize()).id)
            await _mine_every(state.evm, BLOCK_S)
            first, started = await trader.chain.block_number(), time.monotonic()
            times, dice = [], random.Random(1)
            for _ in range(WITHDRAWALS):
                await trio.sleep(dice.random() * 2 * BLOCK_S)  # at any time between two blocks
                owned, began = await trader.chain.token_balance(1), time.monotonic()
                await trader.withdraw("USD", "1")
                while await trader.chain.token_balance(1) == owned:
                    await trio.sleep(LOOK_S)
                times.append(time.monotonic() - began)
            blocks = await trader.chain.block_number() - first
            if abs(blocks * BLOCK_S - (time.monotonic() - started)) > 2 * BLOCK_S:
                raise RuntimeError(f"{blocks} blocks: anvil did not make one every {BLOCK_S} s")
        return times


async def _mine_every(url: str, seconds: int) -> None:
    """From now on anvil makes a block at intervals, and not with each transaction."""
    async with httpx.AsyncClient(trust_env=False) as http:
        call = {"jsonrpc": "2.0", "id": 1, "method": "evm_setIntervalMining", "params": [seconds]}
        (await http.post(url, json=call)).raise_for_status()


if __name__ == "__main__":
    measured = measure()
    show(measured, title="Settlement")
    if len(sys.argv) > 1:
        write(measured, Path(sys.argv[1]))
