"""Swaps with other chains by the real commands; trader and solver use different nodes."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing
from itertools import product

import httpx
import pytest
import trio

from outcry.client import Wallet
from outcry.client.synchronous import Viewer
from outcry.devnet import processes
from outcry.devnet.chains import faucet, services
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN
from outcry.devnet.environment import variables
from outcry.features.crosschain.client.chains.settings import find_chain, load_chains, open_chain
from tests.devnet.examples.test_first_trade import ROOT, block
from tests.devnet.examples.test_swaps import Terminal
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster

GIFT = faucet.DOLLARS * 10**6
COMMANDS = {
    "deposit": "wallet deposit 100 USDC --from-chain {} --yes",
    "withdrawal": "withdraw 90 USD --to-chain {} --yes",
}
# A side pays only in the first quarter of a turn, and takes only in the first three. These have to
# include a block, and a network at rest makes one every 20 s.
SHORT_TURN_MS = 40_000
WITH_SHORT_TURNS = f"""
import os, sys
from outcry.client import Wallet
from outcry.client.synchronous import Trader
wallet = Wallet.load(os.environ["OUTCRY_WALLET"], os.environ["OUTCRY_WALLET_PASSPHRASE"])
with Trader.connect(os.environ["OUTCRY_NODE"], wallet) as trader:
    swaps, (direction, chain) = trader.crosschain.using(turn_ms={SHORT_TURN_MS}), sys.argv[1:]
    swap, symbol = (swaps.deposit, "USDC") if direction == "deposit" else (swaps.withdraw, "USD")
    swap(symbol, 100, chain)
"""


@pytest.fixture(scope="module")
def cluster(outcry_cluster):
    try:
        services.start_chains(outcry_cluster)
        start_solver(outcry_cluster)
        yield outcry_cluster
    finally:
        for name in reversed(outcry_cluster.state.services):
            outcry_cluster.stop_service(name)
        outcry_cluster.layout.chains.unlink(missing_ok=True)


@pytest.fixture
def viewer(cluster):
    with Viewer.connect(cluster.node("v3").api) as connected:
        yield connected


def start_solver(cluster):
    services.start_solver(cluster, print, ["v1"])


class Newcomer(Terminal):
    """A new wallet on the gateway, with money on the chains, and if asked also in the exchange."""

    def __init__(self, cluster, viewer, *, has_account=False):
        self.wallet, self.viewer = Wallet.create(), viewer
        self.env = os.environ | variables(cluster, self.wallet.address, self.wallet, ["g0"])
        self.chains, self.first = load_chains(cluster.layout.chains), GIFT * has_account
        (faucet.give if has_account else faucet.give_on_chains)(cluster, [self.wallet])
        if has_account:
            url = f"{cluster.node('g0').api}/v1/accounts/{self.wallet.address}"
            wait_until(lambda: httpx.get(url, trust_env=False).is_success)

    def locks(self):
        return [seen.lock for seen in self.viewer.crosschain.lock_history(self.wallet.account)]

    def usdc(self, chain, point=None):
        """The units of the wallet, or of a joint point."""

        async def read():
            async with aclosing(open_chain(find_chain(self.chains, chain), self.wallet)) as opened:
                address = opened.address_of(point) if point else opened.address
                return await opened.balance(address, opened.settings.assets[1].address)

        return trio.run(read)

    def wait_for(self, step):
        """Wait until the newest swap has come so far, or further."""

        def has_reached(lock):
            return (
                step == "locked"
                or lock.status != "open"
                or (step != "ended" and lock.decision == "confirmed")
                or (step == "paid" and self.usdc(lock.terms.chain, lock.joint_point))
            )

        wait_until(lambda: any(map(has_reached, self.locks()[:1])))

    def check(self, *statuses):
        """The locks have ended so, nothing lies at a joint address, and the balances follow."""
        wait_until(lambda: not any(lock.pending_for for lock in self.locks()))
        assert tuple(lock.status for lock in self.locks()) == statuses
        here, there = self.first, {chain.id: GIFT for chain in self.chains}
        for lock in self.locks():
            assert self.usdc(lock.terms.chain, lock.joint_point) == 0
            sign = (lock.status == "taken") * (1 if lock.terms.direction == "deposit" else -1)
            here += sign * lock.terms.units
            there[lock.terms.chain] -= sign * int(lock.terms.payment)
        assert self.viewer.account(self.wallet.account).free(DOLLAR_TOKEN) == here
        assert {chain: self.usdc(chain) for chain in there} == there


def test_a_wallet_without_an_account_deposits_from_one_chain_and_withdraws_to_another(
    cluster, viewer
):
    def cross(trader, source, target):
        assert "completed" in trader.run(COMMANDS["deposit"].format(source))
        assert "completed" in trader.run(COMMANDS["withdrawal"].format(target))

    traders = [Newcomer(cluster, viewer) for _ in range(2)]
    with ThreadPoolExecutor() as pool:
        list(pool.map(cross, traders, ("solana", "base"), ("base", "solana")))
    processes.kill(cluster.service_process("chains"))
    assert cluster.dead() == ["chains"]
    traders[0].run(f"devnet start chains --dir {shlex.quote(str(cluster.layout.root))}")
    cluster.refresh()
    for trader in traders:
        trader.check("taken", "taken")
    # The solver withdraws its quotes while the chains are away, and the next test needs them.
    cluster.stop_service("solver")
    start_solver(cluster)


@pytest.mark.long
@pytest.mark.parametrize("step", ["locked", "paid", "confirmed", "ended"])
@pytest.mark.parametrize(("direction", "chain"), list(product(COMMANDS, ("base", "solana"))))
def test_a_swap_completes_after_both_sides_are_killed(cluster, viewer, direction, chain, step):
    trader = Newcomer(cluster, viewer, has_account=direction == "withdrawal")
    with trader.started(COMMANDS[direction].format(chain)) as command:
        trader.wait_for(step)
        command.kill()
        processes.kill(cluster.service_process("solver"))
    start_solver(cluster)
    trader.run("crosschain resume")
    trader.check("taken")


@pytest.fixture
def _short_turns(cluster):
    def restart(settings):
        cluster.stop_service("solver")
        cluster.layout.solver.write_text(settings)
        start_solver(cluster)

    usual = cluster.layout.solver.read_text()
    restart(f"{usual}turn_ms = {SHORT_TURN_MS}\n")
    yield
    restart(usual)


@pytest.mark.long
@pytest.mark.usefixtures("_short_turns")
@pytest.mark.parametrize(
    ("away", "direction", "chain", "status"),
    [
        ("trader", "deposit", "base", "taken_back"),
        ("trader", "withdrawal", "solana", "taken"),
        ("solver", "deposit", "solana", "taken"),
        ("solver", "withdrawal", "base", "taken_back"),
    ],
)
def test_a_side_that_vanishes_gets_the_payment_later_by_its_key_alone(
    cluster, viewer, away, direction, chain, status, monkeypatch
):
    monkeypatch.setattr("tests.waiting.WAIT_S", 15 * SHORT_TURN_MS / 1_000)
    monkeypatch.setattr("tests.waiting.BLOCKING_POLL_S", 0.25)
    trader = Newcomer(cluster, viewer, has_account=direction == "withdrawal")
    command = [sys.executable, "-c", WITH_SHORT_TURNS, direction, chain]
    with subprocess.Popen(command, env=trader.env) as program:
        try:
            trader.wait_for("paid")
            (program if away == "trader" else cluster.service_process("solver")).kill()
            trader.wait_for("ended")
        finally:
            program.kill()
    cluster.stop_service("solver")
    for journal in cluster.layout.root.glob("wallets/*.crosschain"):
        shutil.rmtree(journal)
    start_solver(cluster)
    trader.run("crosschain resume")
    trader.check(status)


@pytest.mark.long
def test_the_manuals_commands_work_after_a_restart(tmp_path, monkeypatch):
    def outcry(typed):
        words = [sys.executable, "-m", "outcry.cli.main", *shlex.split(typed)[1:]]
        return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout

    monkeypatch.chdir(tmp_path)
    page = (ROOT / "docs" / "operations" / "devnet.md").read_text()
    up, _, *swaps = block(page, "up --chains").splitlines()
    cluster = Cluster(tmp_path / "devnet-state" / "default")
    try:
        for start, swap in zip((up, up.replace("--chains", "")), swaps, strict=True):
            assert swap in outcry(f"{start} --validators 1")
            typed = f"{swap.removeprefix('outcry ')} --yes --json"
            assert json.loads(Terminal(cluster.layout.root).run(typed))["state"] == "completed"
            cluster.refresh()
            outcry("outcry devnet down")
            assert not cluster.is_running()
    finally:
        cluster.down()
