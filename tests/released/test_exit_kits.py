"""The exit kits that released versions save pay on today's network with the second vault."""

import json
import re
import subprocess
import sys
import tomllib
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import pytest

from benchmarks.support.releases import UnknownRevision, check_out
from outcry.client.synchronous import Trader
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.plan import DAY_S, Plan
from outcry.exchange.money import light_rollups
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits
from outcry.settlement.reading import view
from outcry.settlement.rollups import LAST_ROLLUP, VaultRollup
from tests.cli.conftest import outcry  # noqa: F401
from tests.cli.exits.chains import drop_logs
from tests.released.stored_network import FIRST_RELEASE, RELEASES
from tests.sizes import sized
from tests.waiting import wait_until

pytestmark = [pytest.mark.process, pytest.mark.outcry(vault=True)]

USD, DOLLAR = 1, 10**6
IN_NOTES = 100  # dollars
RELEASES_WITH_NOTES = sized(RELEASES[-1:], RELEASES[1:])


class Network:
    """A node with a vault, and a trader whose withdrawals cause rollup blocks."""

    def __init__(self, node, run, stack):
        self.node, self._run, self.vault = node, run, checksum_address(node.genesis.vault)
        self._stack = stack
        self._carol = self.new_trader()
        self._web3 = stack.enter_context(Exits([node.evm], node.genesis.vault)).web3

    def new_trader(self):
        """One with 500 USD and a wallet's file."""
        node, wallet = self.node, self.node.wallet(USD=500)
        node.mint(wallet.address)
        trader = self._stack.enter_context(Trader.connect(node.url, wallet, evm=node.evm))
        trader.confirm(trader.authorize())
        wallet.save(f"{wallet.address}.json", "secret", light=True)
        return trader

    def post_rollup_block(self):
        """Cause one with a withdrawal, and wait until the vault has it."""
        self.node.advance(60, step=60)  # so that the withdrawal need not wait
        before = self.node.height
        self._carol.confirm(self._carol.withdraw("USD", 20))
        self.node.advance(10)
        wait_until(lambda: VaultRollup(*view(self._web3, self.vault, LAST_ROLLUP)).height > before)
        self._carol.receive()

    def save_kit(self, revision, trader):
        try:
            release = check_out(revision)
        except UnknownRevision as error:
            pytest.skip(str(error))
        kit = Path(trader.wallet.address).absolute()
        place = "--rpc", self.node.evm, "--vault", self.vault, "--address", trader.wallet.address
        project = tomllib.loads((release.tree / "pyproject.toml").read_text())["project"]
        command = sys.executable, "-m", project["scripts"]["outcry"].partition(":")[0], "exit-kit"
        subprocess.run([*release.prefix, *command, *place, "--directory", kit], check=True)
        return kit

    def end(self):
        with DevChain(self.node.evm) as chain:
            chain.keep_ahead(2 * DAY_S)

    def leave(self, kit):
        done = self._run(
            "exit", "--evm", self.node.evm, "--kit", str(kit), "--wallet", f"{kit}.json", "--json"
        )
        assert done.out, done.err
        return json.loads(done.out)


@pytest.fixture(autouse=True)
def _second_vault(monkeypatch):
    """It is the newest that these releases know, and upgraded networks keep it."""
    monkeypatch.setattr("outcry.testing._genesis.Plan", partial(Plan, vault_version=2))


@pytest.fixture
def network(outcry_node, outcry):  # noqa: F811
    with ExitStack() as stack:
        yield Network(outcry_node, outcry, stack)


def test_kits_of_the_last_rollup_block_pay_without_any_logs(network, monkeypatch):
    traders = {revision: network.new_trader() for revision in RELEASES_WITH_NOTES}
    for trader in traders.values():
        trader.confirm(trader.shield("USD", IN_NOTES))
    network.post_rollup_block()
    owned = [one.account(one.address).free(USD) + IN_NOTES * DOLLAR for one in traders.values()]
    kits = [network.save_kit(revision, trader) for revision, trader in traders.items()]
    network.end()
    drop_logs(monkeypatch)
    for kit in kits:
        assert network.leave(kit)["left"] == []
    assert [trader.chain.token_balance(USD) for trader in traders.values()] == owned


def test_a_kit_of_the_first_release_pays_without_any_logs(network, monkeypatch):
    """That release knows no notes, and its kit does not count the vault's entries."""
    alice = network.new_trader()
    network.post_rollup_block()
    owned = alice.account(alice.address).free(USD)
    kit = network.save_kit(FIRST_RELEASE, alice)
    network.end()
    drop_logs(monkeypatch)
    assert network.leave(kit)["left"]
    assert alice.chain.token_balance(USD) == owned


def test_a_kit_of_0_3_0_pays_after_full_and_light_rollup_blocks(network, monkeypatch):
    alice, bob = network.new_trader(), network.new_trader()
    network.post_rollup_block()
    hers, his = (network.save_kit("1b100bd", trader) for trader in (alice, bob))
    alice.confirm(alice.pay("USD", 30, bob.address))
    network.post_rollup_block()
    owned = [trader.account(trader.address).free(USD) for trader in (alice, bob)]
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
    for _ in range(2):
        alice.confirm(alice.pay("USD", 7, bob.address))  # which the end undoes
        network.node.deposit(bob.wallet.address, USD=5)
        owned[1] += 5 * DOLLAR
        network.post_rollup_block()
    network.end()

    program = [sys.executable, "-I", "-S", his / "exit.py", network.node.evm]
    for data in re.findall("data  0x([0-9a-f]+)", subprocess.check_output(program, text=True)):
        bob.chain.send(network.node.genesis.vault, bytes.fromhex(data), "exit")
    assert network.leave(hers)["left"] == []
    assert [trader.chain.token_balance(USD) for trader in (alice, bob)] == owned
