"""A devnet differs from an operator's network exactly as docs/operations/devnet.md lists it."""

import re
from pathlib import Path

import msgspec
import pytest

from outcry.client import Wallet
from outcry.devnet import creation
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.node.config import load_config
from outcry.node.genesis.document import load_genesis
from outcry.node.genesis.founders import first_terms
from outcry.node.settlement.signers import first_signers
from outcry.primitives.text import document
from outcry.settlement import dev_key
from outcry.settlement.deploying.inspection import inspect
from outcry.settlement.evm import local_chain
from tests.test_tidy import ROOT, SHIPPED_PYTHON

PAGE = (ROOT / "docs/operations/devnet.md").read_text()
OF_EACH_DEPLOYMENT = {"time_ms", "vault", "vault_block"}
# Only what has no default, chosen as in a devnet.
NETWORK_FILE = """
name = "devnet"
fee_account = "0x{fee_account}"
tokens = [
    {{ symbol = "XOM", contract = "test", decimals = 8 }},
    {{ symbol = "USD", contract = "test", decimals = 6 }},
    {{ symbol = "ETH", contract = "test", decimals = 8 }},
    {{ symbol = "BTC", contract = "test", decimals = 8 }},
]
staking = {{ token = "XOM", minimum = 1000 }}

[[markets]]
symbol = "XOM-USD"
base = "XOM"
quote = "USD"
lot = "0.01"
tick = "0.0001"
maker_ppm = 1000
taker_ppm = 2000

[[founders]]
keys = "v0.json"
operator = "0x{operator}"
stake = 10000
address = "/ip4/127.0.0.1/tcp/4001"
"""


def section(heading):
    return PAGE.partition(f"\n### {heading}\n")[2].partition("\n#")[0]


def listed(heading):
    """The names in the first column of the table under a heading."""
    cells = re.findall(r"^\| (.*?) \|", section(heading), re.MULTILINE)
    return set(re.findall(r"`(.*?)`", "".join(cells)))


def differences(one, other):
    """The names of the fields that differ, two levels deep."""
    names = set()
    for name, value in one.items():
        if isinstance(value, dict):
            names |= {f"[{name}] {key}" for key in value if value[key] != other[name][key]}
        elif value != other[name]:
            names.add(name)
    return names


def settings(path):
    return msgspec.to_builtins(load_config(Path(path))) | {"directory": ""}


def test_the_settings_of_nodes_differ_only_as_listed(outcry, monkeypatch):
    monkeypatch.setattr("os.cpu_count", lambda: 1)
    layout, found = Layout(Path("devnet")), set()
    state = creation.create(layout, Plan(validators=1, gateways=1, traders=0), "")
    creation.make_node(layout, state)
    for node in state.nodes:
        outcry("init", "--name", node.name, "--role", node.role, "--dir", node.name, "--light")
        own = settings(layout.node(node.name) / "config.toml")
        found |= differences(own, settings(f"{node.name}/node.toml"))
    assert found == listed("Node settings")


def test_a_new_configuration_shows_the_defaults_of_the_node(outcry):
    outcry("init", "--name", "ann", "--light")
    Path("bare.toml").write_text('node.name = "ann"\nevm.endpoints = ["http://127.0.0.1:8545"]')
    assert differences(settings("node.toml"), settings("bare.toml")) == {
        "[p2p] listen",
        "[api] listen",
    }


def vault_times(chain, genesis):
    terms = first_terms(genesis.exchange, genesis.validators)
    found = inspect([chain], genesis.vault, first_signers(genesis), terms)
    assert (found.version, found.is_genuine) == (3, True)
    fields = msgspec.structs.asdict(found) | msgspec.structs.asdict(found.guard)
    return {name: value for name, value in fields.items() if name.endswith(("_s", "_min"))}


@pytest.mark.long
def test_the_genesis_and_the_vault_differ_only_as_listed(outcry, tmp_path):
    layout = Layout(Path("devnet"))
    Wallet.from_hex(dev_key(0).hex()).save(Path("outcry-wallet.json"), "secret", light=True)
    with local_chain(tmp_path / "chain") as chain:
        creation.create(layout, Plan(validators=1, traders=0), chain)
        devnet = load_genesis(layout.genesis)
        (founder,) = devnet.validators
        Path("v0.json").write_bytes(msgspec.json.encode(document.render(founder)))
        accounts = {"fee_account": devnet.exchange.fee_account.hex(), "operator": founder.evm.hex()}
        Path("network.toml").write_text(NETWORK_FILE.format(**accounts))
        done = outcry("settlement", "deploy", "network.toml", "--evm", chain, "--yes")
        assert done.code == 0, done.err
        real = load_genesis(Path("genesis.json"))
        times = [vault_times(chain, genesis) for genesis in (devnet, real)]
    assert differences(*times) == listed("Vault")
    fields = [
        msgspec.structs.asdict(genesis) | {"exchange": msgspec.structs.asdict(genesis.exchange)}
        for genesis in (devnet, real)
    ]
    names = {name.removeprefix("[exchange] ") for name in differences(*fields)}
    assert names - OF_EACH_DEPLOYMENT == listed("Genesis")


@pytest.mark.lint
def test_each_module_that_asks_for_a_development_chain_is_listed():
    asking = {
        str(path) for path in SHIPPED_PYTHON if "in DEVELOPMENT_CHAINS" in (ROOT / path).read_text()
    }
    assert asking == set(re.findall(r"\(\.\./\.\./(.*?)\)", section("Development chains")))
