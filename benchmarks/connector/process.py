"""A connector in a process of its own, for a trader of a development network."""

import json
import os
import subprocess
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import trio

from outcry.client import Trader, Wallet
from outcry.client.store import wallet_store
from outcry.client.wallet import AUTHORIZED_S
from outcry.connector.credentials import Credentials
from outcry.connector.keys import Profile
from outcry.devnet.cluster import Cluster
from outcry.node.passphrase import PASSPHRASE_VARIABLE

DEPOSIT_TOKENS = 50_000
PRICE_RANGE = "XOM-USD=0.95..1.05"
PASSPHRASE = "development"  # of the connector's key


@asynccontextmanager
async def funded(cluster: Cluster, number: int, token: str) -> AsyncIterator[Trader]:
    """Connect one of the network's traders, who has deposited a token and can place orders."""
    state = cluster.state
    wallet = Wallet.from_hex(state.traders[number].evm_secret)
    async with Trader.connect(state.nodes[0].api, wallet, evm=state.evm, join=True) as trader:
        await trader.wait_credited(await trader.deposit(token, DEPOSIT_TOKENS))
        await trader.confirm(await trader.authorize())
        yield trader


async def prepare(owner: Trader, wallet: Path) -> Credentials:
    """Authorize the connector's key. The wallet's file itself need not exist."""
    profile = Profile(wallet_store(wallet, "connector"), owner.network, "0", lambda _: PASSPHRASE)
    await profile.authorize(owner, AUTHORIZED_S)
    return profile.credentials()


@asynccontextmanager
async def connector_process(
    node: str, wallet: Path, port: int = 0
) -> AsyncIterator[tuple[int, str]]:
    """Yield the process id and the URL of a connector that is ready, and kill it at the end."""
    options = "--node", node, "--wallet", str(wallet), "--port", str(port), "--json"
    limits = "--price-range", PRICE_RANGE
    command = [sys.executable, "-m", "outcry.cli.main", "connector", "run", *options, *limits]
    environment = os.environ | {PASSPHRASE_VARIABLE: PASSPHRASE}
    process = await trio.to_thread.run_sync(
        lambda: subprocess.Popen(command, stdout=subprocess.PIPE, env=environment)
    )
    with process:
        try:
            assert process.stdout is not None
            line = await trio.to_thread.run_sync(process.stdout.readline, abandon_on_cancel=True)
            yield process.pid, json.loads(line)["url"]
        finally:
            process.kill()
