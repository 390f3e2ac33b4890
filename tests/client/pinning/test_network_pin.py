"""Money goes only to the network that the trader has named, whatever genesis a node shows."""

import io
import sys

import pytest
from msgspec.structs import replace

from outcry.client import NetworkUnnamed, OtherNetwork, VaultUnproven, Wallet
from outcry.client.faults import RecordUnusable
from outcry.client.pinning import records
from outcry.client.synchronous import Trader
from outcry.exchange.types.actions import Cancel
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.settings import RoutingSettings
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.nobody import NOBODY
from tests.client.pinning.posing import showing
from tests.lying.proxy import LyingNode, honest
from tests.waiting import wait_until

pytestmark = pytest.mark.long

THIEF = bytes([7] * 20)


@pytest.fixture(scope="module")
def proxy():
    with local_node(vault=True, realtime=True) as node, LyingNode(node) as liar:
        with Trader.connect(node.url, node.wallet(USD=100), evm=node.evm) as trader:
            trader.confirm(trader.withdraw("USD", 50))  # so that the vault has a rollup block
            wait_until(lambda: [one for one in trader.withdrawals() if one.state != "signed"])
        yield liar


@pytest.fixture
def liar(proxy):
    proxy.script = honest
    return proxy


@pytest.fixture
def real_chain(monkeypatch):
    monkeypatch.setattr(records, "DEVELOPMENT_CHAINS", frozenset())


@pytest.fixture
def wallet(liar):
    made = Wallet.create()
    liar.node.mint(made.address, USD=100)
    return made


def connect(liar, wallet, **options):
    return Trader.connect(liar.url, wallet, evm=liar.node.evm, **options)


def deposit(liar, wallet, **options):
    with connect(liar, wallet, **options) as trader:
        return trader.deposit("USD", 1)


def open_routing(trader):
    settings = RoutingSettings(chain_id=trader.genesis.exchange.chain_id, endpoints=[NOBODY])
    with trader.routing.session(settings, folder="unused"):
        pass


def false_genesis(liar, **changes):
    genesis = replace(liar.node.genesis, **changes)
    liar.script = showing(genesis)
    return genesis


def test_a_development_chain_pins_the_first_network_unasked(liar, wallet):
    deposit(liar, wallet, ask_network=pytest.fail)
    other = false_genesis(liar, vault=THIEF)
    with pytest.raises(OtherNetwork) as refused:
        deposit(liar, wallet)
    assert other.network_id().hex() not in str(refused.value)


def test_only_the_traders_endpoint_says_that_a_chain_is_for_development(liar):
    wallet = Wallet.create()
    for options, expected in ({}, False), ({"evm_if_needed": [liar.node.evm]}, True), ({}, True):
        with Trader.connect(liar.url, wallet, **options) as trader:
            assert trader.is_development() is expected


def test_a_genesis_with_another_chain_id_than_the_endpoints_is_not_for_development(liar):
    false_genesis(liar, exchange=replace(liar.node.genesis.exchange, chain_id=1_337))
    with Trader.connect(liar.url, Wallet.create(), evm_if_needed=[liar.node.evm]) as trader:
        assert not trader.is_development()


@pytest.mark.usefixtures("real_chain")
@pytest.mark.parametrize(
    "send",
    [
        lambda trader: trader.deposit("USD", 1),
        lambda trader: trader.insist([Cancel(0, 1)]),
        lambda trader: trader.chain.approve(0, 1),
        lambda trader: trader.chain.claim(1, 0, THIEF, 0, 1, 0, []),
        open_routing,
    ],
    ids=["deposit", "insist", "approve", "claim", "swap"],
)
def test_nothing_goes_to_a_real_chain_on_a_nodes_word(liar, wallet, send):
    with connect(liar, wallet) as trader:
        with pytest.raises(NetworkUnnamed):
            send(trader)
        assert trader.chain.statistics().transactions == 0


@pytest.mark.usefixtures("real_chain")
def test_trading_needs_no_pin_and_makes_none(liar):
    wallet = Wallet.create()
    liar.node.deposit(wallet.address, USD=10)
    with connect(liar, wallet, ask_network=pytest.fail) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.transfer("USD", 1, 1))
    assert not records.is_pinned(wallet, liar.network)


@pytest.mark.usefixtures("real_chain")
@pytest.mark.parametrize("way", ["network", "vault", "answered id", "answered vault"])
def test_a_real_network_is_named_once(liar, wallet, way, tmp_path):
    vault = liar.node.genesis.vault
    options = {
        "network": {"network": liar.network},
        "vault": {"vault": vault},
        "answered id": {"ask_network": lambda: f" {liar.network.hex()}\n"},
        "answered vault": {"ask_network": lambda: checksum_address(vault)},
    }
    deposit(liar, wallet, **options[way])
    wallet.with_new_trading_key().save(tmp_path / "wallet", "secret", light=True)
    assert deposit(liar, Wallet.load(tmp_path / "wallet", "secret"), ask_network=pytest.fail).tx


@pytest.mark.usefixtures("real_chain")
@pytest.mark.parametrize(
    ("answer", "fault"),
    [("yes", NetworkUnnamed), ("ab" * 32, OtherNetwork), ("ab" * 20, OtherNetwork)],
)
def test_a_wrong_answer_pins_nothing(liar, wallet, answer, fault):
    with pytest.raises(fault):
        deposit(liar, wallet, ask_network=lambda: answer)
    assert not records.is_pinned(wallet, liar.network)


def test_a_false_genesis_with_the_named_vault_is_refused(liar, wallet):
    false_genesis(liar, epoch_ms=liar.node.genesis.epoch_ms - 1)
    with pytest.raises(VaultUnproven, match="another state"):
        deposit(liar, wallet, vault=liar.node.genesis.vault)


def test_the_named_vault_replaces_a_pin_only_by_proof(liar, wallet):
    vault = liar.node.genesis.vault
    records.pin(wallet, bytes(32), is_development=True)
    false_genesis(liar, name="other")
    with pytest.raises(VaultUnproven):
        deposit(liar, wallet, vault=vault)
    liar.script = honest
    deposit(liar, wallet, vault=vault)
    assert records.is_pinned(wallet, liar.network)


def test_a_named_network_replaces_the_pinned_one_but_no_devnet_a_real_one():
    wallet, first, second, devnet = Wallet.create(), *(bytes([n] * 32) for n in range(3))
    records.pin(wallet, first, is_development=False)
    records.pin(wallet, second, is_development=False)
    records.pin(wallet, devnet, is_development=True)
    assert records.is_pinned(wallet, second)
    for other in first, devnet:
        with pytest.raises(OtherNetwork):
            records.is_pinned(wallet, other)


def test_a_damaged_pin_is_no_licence_to_pin_anew(liar, wallet, tmp_path):
    wallet.save(tmp_path / "wallet", "secret", light=True)
    deposit(liar, wallet)
    (tmp_path / "wallet.networks" / "pinned.json").write_text("{")
    with pytest.raises(RecordUnusable, match="OUTCRY_NETWORK"):
        deposit(liar, wallet)
    deposit(liar, wallet, network=liar.network)
    assert records.is_pinned(wallet, liar.network)


@pytest.fixture
def command(liar, wallet, outcry, monkeypatch):  # noqa: F811
    monkeypatch.setenv("OUTCRY_NODE", liar.url)
    monkeypatch.setenv("OUTCRY_EVM", liar.node.evm)
    wallet.save("outcry-wallet.json", "secret", light=True)
    return outcry


@pytest.mark.usefixtures("real_chain")
def test_the_command_asks_once_at_a_terminal_and_else_names_the_next_step(
    liar, command, monkeypatch
):
    refused = command("wallet", "deposit", "1", "USD")
    assert (refused.code, "E575" in refused.err, "OUTCRY_NETWORK" in refused.err) == (1, True, True)
    terminal = io.StringIO(f"{liar.network.hex()}\n")
    terminal.isatty = lambda: True
    monkeypatch.setattr(sys, "stdin", terminal)
    first, second = (command("wallet", "deposit", "1", "USD") for _ in range(2))
    assert (first.code, "vault's address" in first.err) == (0, True)
    assert (second.code, "vault's address" in second.err) == (0, False)


@pytest.mark.usefixtures("real_chain")
def test_commands_keep_to_the_network_of_the_named_vault(liar, command, monkeypatch):
    monkeypatch.setenv("OUTCRY_VAULT", checksum_address(liar.node.genesis.vault))
    assert command("wallet", "deposit", "1", "USD").code == 0
    monkeypatch.delenv("OUTCRY_VAULT")
    false_genesis(liar, vault=THIEF)
    for words in ["account"], ["wallet", "balance"], ["private", "balance"]:
        assert "E576" in command(*words).err, words
    assert command("market", "list").code == 0  # it opens no wallet
