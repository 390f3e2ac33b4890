"""A bot that was written from the docs goes on when its node hangs, and beside its owner."""

import os
import signal
import subprocess
import sys
from contextlib import contextmanager

import trio

from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.devnet.examples.test_first_trade import ROOT
from tests.devnet.scenarios import WAIT_S, funded, until

pytestmark = ON_SMALL_CLUSTER

EXAMPLE = ROOT / "docs" / "examples" / "market_maker.py"
MARKET, MIDDLE = "XOM-USD", "2.00"
QUOTES = 6
PASSPHRASE = "of a bot"  # of a key for play money


@contextmanager
def market_maker(nodes, wallet_file):
    command = [sys.executable, EXAMPLE, nodes, wallet_file, MARKET, MIDDLE]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as bot:
        try:
            yield bot
        finally:
            bot.kill()


async def cancel_by_hand(nodes, wallet_file):
    words = "order", "cancel-all", "--node", nodes, "--wallet", os.fspath(wallet_file)
    await trio.run_process([sys.executable, "-m", "outcry.cli.main", *words])


async def wait_for_new_quotes(owner):
    async def quotes():
        numbers = set(await owner.order_numbers())
        assert len(numbers) <= QUOTES, "none was placed twice"
        return numbers

    before = await quotes()
    await until(quotes, lambda now: now - before)


async def test_a_market_maker_outlives_its_node_and_its_owners_commands(
    small_cluster, tmp_path, monkeypatch
):
    monkeypatch.setenv("OUTCRY_PASSPHRASE", PASSPHRASE)
    nodes = ",".join(small_cluster.node(name).api for name in ("g0", "v0"))
    wallet_file = tmp_path / "maker.json"
    async with funded(small_cluster, 2) as owner:
        owner.wallet.save(wallet_file, PASSPHRASE, light=True)
        with market_maker(nodes, wallet_file) as bot:
            await wait_for_new_quotes(owner)
            small_cluster.pause("g0")
            try:
                await cancel_by_hand(nodes, wallet_file)
                await wait_for_new_quotes(owner)
            finally:
                small_cluster.resume("g0")
            await wait_for_new_quotes(owner)
            bot.send_signal(signal.SIGINT)
            told, _ = bot.communicate(timeout=WAIT_S)
    assert bot.returncode == 0, told
    assert b"Traceback" not in told
