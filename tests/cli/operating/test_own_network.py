"""Founders' keys, the vault and the genesis of docs/operations/own-network.md.

The rehearsal follows that page to the end, with running nodes.
"""

import json
import re
from contextlib import ExitStack
from pathlib import Path

import msgspec
import pytest
import typer
from msgspec import structs

from outcry.client import Wallet
from outcry.node.genesis.document import load_genesis, save_genesis
from outcry.node.genesis.network_file import load_network_file
from outcry.settlement import Deployer, Order, dev_key
from outcry.settlement.evm import local_chain
from outcry.settlement.sender import Sender
from tests.node.signing.house import held_port
from tests.test_tidy import ROOT

NAMES = ("ann", "ben", "cy")
PAGE = (ROOT / "docs" / "operations" / "own-network.md").read_text()


@pytest.fixture(scope="module")
def chain(tmp_path_factory):
    with local_chain(tmp_path_factory.mktemp("chain")) as url:
        yield url


@pytest.fixture
def ports():
    """They are held, since the nodes start only after the vault is deployed."""
    with ExitStack() as stack:
        yield [stack.enter_context(held_port()) for _ in range(2 * len(NAMES))]


@pytest.fixture
def founders(outcry, chain, ports, monkeypatch):
    """API ports by name; keys, wallets and the page's network.toml lie in the directory."""
    monkeypatch.setenv("OUTCRY_EVM", chain)
    (told,) = re.findall(r"^```toml\n(.*?)^```$", PAGE, re.M | re.S)
    text = told[: told.index("[[founders]]")].replace("epoch_s = 3600", "epoch_s = 20")
    apis = dict(zip(NAMES, ports[len(NAMES) :], strict=True))
    for name, port in zip(NAMES, ports, strict=False):
        listen = ["--p2p", f"127.0.0.1:{port}", "--api", f"127.0.0.1:{apis[name]}"]
        done = outcry("init", "--name", name, "--dir", name, "--light", *listen)
        Path(f"{name}.json").write_text(done.out)
        made = outcry("wallet", "new", "--light", "--wallet", f"{name}-wallet.json", "--json")
        text += f'[[founders]]\nkeys = "{name}.json"\nstake = 10000\n'
        text += f'operator = "{json.loads(made.out)["address"]}"\n'
        text += f'address = "/ip4/127.0.0.1/tcp/{port}"\n'
    Path("network.toml").write_text(text)
    payer = Wallet.from_hex(dev_key(0).hex())
    payer.save(Path("payer.json"), "secret", light=True)
    return apis


DEPLOY = ("settlement", "deploy", "network.toml", "--wallet", "payer.json", "--gas-money", "0.5")


def states(told):
    return {item["check"]: item["state"] for item in told["checks"]}


def test_a_dry_run_names_the_price_and_leaves_nothing(outcry, founders):
    done = outcry(*DEPLOY, "--dry-run", "--json")
    assert done.code == 0, done.err
    quote = json.loads(done.out)
    assert quote["has_bls"]
    assert quote["transactions"] == 4 + len(founders) * 3  # token, vault, guard, pool; gifts, gas
    assert quote["cost_wei_max"] > len(founders) * 10**18
    assert not list(Path().glob("genesis.json*"))


@pytest.mark.usefixtures("founders")
def test_who_says_no_pays_nothing(outcry, monkeypatch):
    monkeypatch.setattr("typer.confirm", no)
    assert outcry(*DEPLOY).code == 1
    assert not list(Path().glob("genesis.json*"))


def no(*_arguments, **_options):
    raise typer.Abort


@pytest.mark.long
def test_an_interrupted_deployment_is_finished_by_the_same_command(outcry, founders, monkeypatch):
    send, sent = Sender.send, []

    def interrupted(self, one):
        if len(sent) == 2:  # the token and the vault, which has no guard yet
            raise KeyboardInterrupt
        sent.append(one)
        return send(self, one)

    with monkeypatch.context() as patched:
        patched.setattr(Sender, "send", interrupted)
        assert outcry(*DEPLOY, "--yes").code == 130
    assert Path("genesis.json.unfinished").stat().st_mode & 0o077 == 0
    other = outcry(*DEPLOY[:-1], "0.7", "--yes")
    assert "error E733" in other.err
    done = outcry(*DEPLOY, "--json")  # nothing is asked a second time
    assert done.code == 0, done.err
    assert len(json.loads(done.out)["peers"]) == len(founders)
    assert not Path("genesis.json.unfinished").exists()
    again = outcry(*DEPLOY, "--yes")
    assert "error E467" in again.err


@pytest.mark.usefixtures("founders")
@pytest.mark.long
@pytest.mark.parametrize(("vault", "lack"), [(1, "no private payments"), (2, "has no guard")])
def test_what_an_earlier_release_has_begun_ends_with_its_vault(outcry, chain, vault, lack):
    file = Path("network.toml")
    file.write_text(re.sub(r"(silence|deadline|window)_s = ", "# ", file.read_text()))
    with Deployer(chain, dev_key(0)) as deployer:
        new = load_network_file(file).order(deployer, 5 * 10**17)
        begun = deployer.prepare(Order(new.signers, new.tokens, gifts=new.gifts, version=vault))
    Path("genesis.json.unfinished").write_bytes(msgspec.json.encode(begun))
    assert lack in " ".join(outcry(*DEPLOY).err.split())
    genesis = load_genesis(Path("genesis.json"))
    assert genesis.exchange.vault_version == vault
    assert outcry("settlement", "check", "genesis.json").code == 0

    promising = structs.replace(genesis.exchange, vault_version=vault + 1)
    save_genesis(Path("genesis.json"), structs.replace(genesis, exchange=promising))
    told = outcry("settlement", "check", "genesis.json", "--json")
    assert states(json.loads(told.out))["version"] == "fail"


@pytest.mark.usefixtures("founders")
@pytest.mark.long
def test_a_window_is_long_enough_to_notice_thieves_and_stands_in_the_vault(outcry):
    file = Path("network.toml")
    text = file.read_text()
    file.write_text(text.replace("window_s = 7200", "window_s = 30"))
    assert "set window_s to 40 or more, or to 0" in outcry(*DEPLOY, "--yes").err
    hourly = re.sub(r"epoch_s = \d+", "epoch_s = 3600", text)
    file.write_text(hourly.replace("window_s = 7200", "window_s = 1799"))
    assert "set window_s to 1800 or more, or to 0" in outcry(*DEPLOY, "--yes").err
    file.write_text(text.replace("window_s = 7200", "window_s = 3600"))
    assert outcry(*DEPLOY, "--yes").code == 0
    told = outcry("settlement", "check", "genesis.json").out
    assert "withdrawals are paid 1 hour after a rollup block" in " ".join(told.split())


@pytest.mark.usefixtures("founders")
@pytest.mark.long
def test_a_genesis_that_does_not_fit_its_vault_is_found_out(outcry):
    assert outcry(*DEPLOY, "--yes").code == 0
    good = outcry("settlement", "check", "genesis.json", "--json")
    assert good.code == 0, good.out
    assert set(states(json.loads(good.out)).values()) <= {"ok", "warn"}
    genesis = load_genesis(Path("genesis.json"))
    forged = structs.replace(
        genesis,
        validators=genesis.validators[::-1],
        vault_block=genesis.vault_block + 1,
        contracts=genesis.contracts[::-1],
        exchange=structs.replace(genesis.exchange, powers=genesis.exchange.powers[::-1]),
    )
    save_genesis(Path("forged.json"), forged)
    bad = outcry("settlement", "check", "forged.json", "--json")
    assert bad.code == 1
    found = states(json.loads(bad.out))
    assert {found[name] for name in ("vault", "tokens", "block", "signers")} == {"fail"}

    unguarded = structs.replace(genesis.exchange, vault_version=2)
    save_genesis(Path("forged.json"), structs.replace(genesis, exchange=unguarded))
    bad = outcry("settlement", "check", "forged.json", "--json")
    assert states(json.loads(bad.out))["version"] == "fail"
