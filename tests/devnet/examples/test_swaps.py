"""Swaps on a devnet, typed as docs/trading/swaps.md has them."""

import json
import os
import shlex
import subprocess
import sys
from contextlib import contextmanager

from outcry.client import Wallet
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.devnet.examples.test_first_trade import ROOT, block
from tests.routing.world import SwapWorld
from tests.waiting import WAIT_S, wait_until

pytestmark = ON_SMALL_CLUSTER

PAGE = (ROOT / "docs" / "trading" / "swaps.md").read_text()
TWAP = "swap 600 USD ETH --strategy twap --slices 600 --venue alpha --yes --id long"


class Terminal:
    """Alice's terminal."""

    def __init__(self, directory):
        self.env = dict(os.environ)
        exports = self.run(f"devnet env alice --dir {shlex.quote(str(directory))}")
        self.env |= (word.split("=", 1) for word in shlex.split(exports, comments=True)[1::2])

    @contextmanager
    def started(self, typed):
        """A command, which gets SIGKILL at the end."""
        words = [sys.executable, "-m", "outcry.cli.main", *shlex.split(typed)]
        with subprocess.Popen(words, env=self.env, stdout=subprocess.PIPE, text=True) as process:
            try:
                yield process
            finally:
                process.kill()

    def run(self, typed):
        with self.started(typed) as process:
            printed = process.communicate(timeout=WAIT_S)[0]
        assert process.returncode == 0, printed
        return printed


def test_the_first_swap_works_and_a_killed_twap_goes_on(small_cluster):
    terminal = Terminal(root := small_cluster.layout.root)
    lines = block(PAGE, "env alice").splitlines()[1:]
    assert "filled" in [terminal.run(line.removeprefix("outcry ")) for line in lines][-1]

    def signed():
        return len(list(root.glob("wallets/*.swaps/*/transactions/long/*/swap.json")))

    alice = Wallet.from_hex(small_cluster.state.traders[0].evm_secret)
    with SwapWorld(small_cluster.state.evm, root) as world:
        before = world.balance(alice, "ETH")
        with terminal.started(TWAP):
            wait_until(signed)
        killed_at = signed()
        with terminal.started("swap resume --json") as resumed:
            wait_until(lambda: signed() > killed_at)
            terminal.run("swap stop")
            [swap] = json.loads(resumed.communicate(timeout=WAIT_S)[0])["swaps"]
        assert (swap["state"], len(swap["fills"])) == ("stopped", signed())
        assert world.balance(alice, "ETH") - before == world.units(swap["get"]["amount"], "ETH")
