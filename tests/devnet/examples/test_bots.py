"""A bot that was written from the docs goes on whatever its node does, and beside its owner."""

import os
import subprocess
import sys
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

import pytest
import trio

from outcry.client import Viewer
from tests.devnet import scenarios
from tests.waiting import until

pytestmark = pytest.mark.cluster

ROOT = Path(__file__).parents[3]
MARKET, MIDDLE = "XOM-USD", "2.00"
QUOTES = 6
HUNG_S = 5  # how long the node stays paused after the owner's command
PASSPHRASE = "of a bot"  # of a key for play money
SILENCE_S_MAX = 12.0  # without quotes: the node is left, and the next quotes are executed


@dataclass
class Seen:
    """What the market showed while the bot ran."""

    silent_s: float = 0.0
    orders_max: int = 0
    trades: int = 0
    cancelled: list[int] = field(default_factory=list)  # exit codes of the owner's commands
    told: list[str] = field(default_factory=list)  # what they said


class Maker:
    """The example as a process, at two nodes, and its owner, who has the same wallet."""

    def __init__(self, nodes, watched, wallet, folder):
        self.file = folder / "maker.json"
        wallet.save(self.file, PASSPHRASE, light=True)
        self.wallet, self._nodes, self._watched = wallet, nodes, watched
        self._environment = {**os.environ, "PYTHONPATH": str(ROOT), "OUTCRY_PASSPHRASE": PASSPHRASE}
        self.seen = Seen()

    def start(self, minutes):
        example = ROOT / "docs" / "examples" / "market_maker.py"
        words = [",".join(self._nodes), self.file, MARKET, MIDDLE, minutes]
        return subprocess.Popen(
            [sys.executable, str(example), *map(str, words)],
            env=self._environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    async def cancel_by_hand(self):
        words = ["order", "cancel-all", "--node", ",".join(self._nodes), "--wallet", self.file]
        command = [sys.executable, "-m", "outcry.cli.main", *map(str, words)]
        run = partial(trio.run_process, check=False, env=self._environment, capture_stdout=True)
        done = await run(command, stderr=subprocess.STDOUT)
        self.seen.cancelled.append(done.returncode)
        self.seen.told.append(done.stdout.decode())

    async def watch(self):
        """Note for how long there are no quotes, and how many there are."""
        async with Viewer.connect(self._watched) as viewer:
            quoted_at = trio.current_time()
            while True:
                orders = await viewer.account_orders(self.wallet.account)
                self.seen.orders_max = max(self.seen.orders_max, len(orders))
                now = trio.current_time()
                self.seen.silent_s = max(self.seen.silent_s, now - quoted_at)
                if orders:
                    quoted_at = now
                await trio.sleep(0.2)

    async def take(self, taker):
        """Trade with the bot, now this way and now that."""
        while True:
            for trade in (taker.buy, taker.sell):
                sent = await trade(MARKET, "0.01")
                done = await taker.wait_executed(sent.id)
                self.seen.trades += not done.rejections
                await trio.sleep(1)


@pytest.mark.realtime
async def test_a_market_maker_outlives_its_node_and_its_owners_commands(
    outcry_cluster, funded, tmp_path
):
    cluster, node = outcry_cluster, "g0"
    apis = [cluster.node(name).api for name in (node, "v0")]
    on_thread = trio.to_thread.run_sync
    async with funded(4) as owner, funded(5) as taker, trio.open_nursery() as nursery:
        maker = Maker(apis, cluster.node("v1").api, owner.wallet, tmp_path)
        bot = maker.start(minutes=0.6)
        await scenarios.until(lambda: owner.orders(MARKET))
        nursery.start_soon(maker.watch)
        nursery.start_soon(maker.take, taker)
        await until(lambda: maker.seen.trades)
        await on_thread(cluster.pause, node)
        try:
            await maker.cancel_by_hand()
            await trio.sleep(HUNG_S)
        finally:
            await on_thread(cluster.resume, node)
        await on_thread(cluster.stop_node, node)
        await maker.cancel_by_hand()
        await on_thread(cluster.start_node, node)
        told, _ = await on_thread(bot.communicate)
        nursery.cancel_scope.cancel()
    assert (bot.returncode, maker.seen.cancelled) == (0, [0, 0]), (told, maker.seen.told)
    assert "Traceback" not in told
    assert maker.seen.silent_s < SILENCE_S_MAX
    assert maker.seen.orders_max <= QUOTES, "none was placed twice"
