"""Swaps with other chains by the real commands. tests/features/crosschain has each failure."""

import os
import shlex
import subprocess
import sys
from contextlib import aclosing, contextmanager

import pytest
import trio

from outcry.client import Wallet
from outcry.client.synchronous import Viewer
from outcry.devnet import processes
from outcry.devnet.chains import faucet, services
from outcry.devnet.creation import DOLLAR_TOKEN
from outcry.devnet.environment import variables
from outcry.features.crosschain.client.chains.settings import find_chain, load_chains, open_chain
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.waiting import WAIT_S, wait_until

pytestmark = ON_SMALL_CLUSTER


GIFT = faucet.DOLLARS * 10**6


@pytest.fixture
def cluster(small_cluster):
    try:
        services.start_all(small_cluster, print)
        yield small_cluster
    finally:
        for name in reversed(small_cluster.state.services):
            small_cluster.stop_service(name)
        small_cluster.layout.chains.unlink(missing_ok=True)


@pytest.fixture
def viewer(cluster):
    with Viewer.connect(cluster.node("v0").api) as connected:
        yield connected


class Newcomer:
    """A new wallet on the gateway, with money on the chains, and no account in the exchange."""

    def __init__(self, cluster, viewer):
        self.wallet, self.viewer = Wallet.create(), viewer
        self.env = os.environ | variables(cluster, self.wallet.address, self.wallet, ["g0"])
        self.chains = load_chains(cluster.layout.chains)
        faucet.give_on_chains(cluster, [self.wallet])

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

    def locks(self):
        return [seen.lock for seen in self.viewer.crosschain.lock_history(self.wallet.account)]

    def usdc(self, chain, point=None):
        """The units of the wallet, or of a joint point."""

        async def read():
            async with aclosing(open_chain(find_chain(self.chains, chain), self.wallet)) as opened:
                address = opened.address_of(point) if point else opened.address
                return await opened.balance(address, opened.settings.assets[1].address)

        return trio.run(read)

    def has_paid(self):
        """Whether a swap's payment is at its joint address, or the swap has come further."""
        return any(
            lock.status != "open"
            or lock.decision == "confirmed"
            or self.usdc(lock.terms.chain, lock.joint_point)
            for lock in self.locks()
        )

    def check(self, *statuses):
        """The locks have ended so, nothing lies at a joint address, and the balances follow."""
        wait_until(lambda: not any(lock.pending_for for lock in self.locks()))
        assert tuple(lock.status for lock in self.locks()) == statuses
        here, there = 0, {chain.id: GIFT for chain in self.chains}
        for lock in self.locks():
            assert self.usdc(lock.terms.chain, lock.joint_point) == 0
            sign = (lock.status == "taken") * (1 if lock.terms.direction == "deposit" else -1)
            here += sign * lock.terms.units
            there[lock.terms.chain] -= sign * int(lock.terms.payment)
        assert self.viewer.account(self.wallet.account).free(DOLLAR_TOKEN) == here
        assert {chain: self.usdc(chain) for chain in there} == there


def test_a_deposit_from_one_chain_survives_kills_of_both_sides_and_leaves_to_another(
    cluster, viewer
):
    trader = Newcomer(cluster, viewer)
    with trader.started("wallet deposit 100 USDC --from-chain solana --yes") as command:
        wait_until(trader.has_paid)
        command.kill()
        processes.kill(cluster.service_process("solver"))
    services.start_solver(cluster, print, ["v0"])
    trader.run("crosschain resume")
    trader.check("taken")

    assert "completed" in trader.run("withdraw 90 USD --to-chain base --yes")

    processes.kill(cluster.service_process("chains"))
    assert cluster.dead() == ["chains"]
    trader.run(f"devnet start chains --dir {shlex.quote(str(cluster.layout.root))}")
    cluster.refresh()
    trader.check("taken", "taken")
