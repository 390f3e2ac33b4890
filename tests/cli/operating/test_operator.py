"""`init` makes a node's files; `doctor` finds what is wrong with them and says what to do."""

import json
import os
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import msgspec
import pytest

from outcry.cli.doctor.peer_checks import GREETING
from outcry.client import Wallet
from outcry.consensus import ONCE_KINDS
from outcry.consensus.announcement import Start
from outcry.devnet.processes import reserve_port
from outcry.exchange.types.genesis import ExchangeGenesis, Market, Token
from outcry.exchange.types.network import NetworkGenesis, TokenContract, ValidatorGenesis
from outcry.node.config import load_config, split_listen
from outcry.node.exits import Exit
from outcry.node.genesis.document import load_genesis, save_genesis
from outcry.node.keys import load_keys
from outcry.node.upgrade.versions import KNOWN, STARTS_MARK
from outcry.primitives import codec
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.text import document
from outcry.storage import Index, Journal
from tests.client.single_node import SingleNode
from tests.genesis import live_genesis
from tests.ipfs import RecordedDaemon

ROOT = Path(__file__).resolve().parents[3]
START_S_MAX = 60

Outcry = Callable[..., Any]


@pytest.fixture
def node(outcry: Outcry, tmp_path: Path) -> Path:
    """The configuration of a validator whose network consists of itself."""
    ports = [f"127.0.0.1:{reserve_port()}" for _ in range(2)]
    words = ["--name", "alice", "--dir", "alice", "--light", "--evm", "http://127.0.0.1:9"]
    done = outcry("init", *words, "--p2p", ports[0], "--api", ports[1])
    assert done.code == 0, done.err
    validator = document.parse(ValidatorGenesis, json.loads(done.out))
    exchange = ExchangeGenesis(
        chain_id=31_337,
        tokens=[Token("USD", 4), Token("BTC", 6)],
        markets=[Market("BTC-USD", 1, 0, 100, 1, 0, 0)],
        fee_account=bytes(20),
        powers=[validator.power],
        rollup_interval_ms=1_000,
        vault_version=GUARDED_VERSION,
    )
    contracts = [TokenContract(bytes(19) + bytes([i]), 1) for i in (1, 2)]
    genesis = live_genesis("test", 1, exchange, [validator], bytes(20), 0, contracts, 60_000)
    save_genesis(tmp_path / "alice" / "genesis.json", genesis)
    return tmp_path / "alice" / "node.toml"


def examine(outcry: Outcry, config: Path, *words: str) -> dict[str, Any]:
    done = outcry("doctor", "--config", str(config), "--json", *words)
    told: dict[str, Any] = json.loads(done.out)
    assert done.code == (0 if told["ok"] else 1), done.err
    return told


def states(told: dict[str, Any], check: str) -> set[str]:
    return {item["state"] for item in told["checks"] if item["check"] == check}


def test_init_writes_what_a_node_reads(node: Path) -> None:
    config = load_config(node)
    assert (config.node.name, config.node.role) == ("alice", "validator")
    keys = load_keys(config.path(config.node.keystore), "secret")
    genesis = json.loads(config.path(config.node.genesis).read_bytes())
    assert genesis["validators"][0]["consensus"] == "0x" + keys.signing().public.hex()


def test_init_names_an_ipfs_daemon(outcry: Outcry, node: Path, tmp_path: Path) -> None:
    assert load_config(node).storage.ipfs == "embedded"
    words = ["--name", "bob", "--light", "--ipfs"]
    assert outcry("init", *words, "http://127.0.0.1:5001", "--dir", "bob").code == 0
    assert load_config(tmp_path / "bob" / "node.toml").storage.ipfs == "http://127.0.0.1:5001"
    assert outcry("init", *words, "127.0.0.1:5001", "--dir", "carol").code == 2


def test_a_new_node_asks_each_of_the_endpoints_that_commands_use(
    outcry: Outcry, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("OUTCRY_EVM", "http://127.0.0.1:9/KEY, http://127.0.0.1:19")
    assert outcry("init", "--name", "bob", "--light").code == 0
    endpoints = load_config(tmp_path / "node.toml").evm.endpoints
    assert endpoints == ["http://127.0.0.1:9/KEY", "http://127.0.0.1:19"]
    many = ",".join(["http://127.0.0.1:9"] * 9)
    assert outcry("init", "--name", "carol", "--dir", "carol", "--evm", many).code == 2


@pytest.mark.process
def test_a_gateway_takes_genesis_and_peers_from_a_network(
    outcry: Outcry, network: SingleNode, tmp_path: Path
) -> None:
    words = ["--name", "gate", "--role", "gateway", "--light", "--network", network.url]
    done = outcry("init", *words)
    assert done.code == 0, done.err
    theirs = load_genesis(network.config.with_name("genesis.json"))
    assert load_genesis(tmp_path / "genesis.json").network_id() == theirs.network_id()
    assert load_config(tmp_path / "node.toml").node.role == "gateway"
    assert "genesis" not in done.err


def test_init_recognizes_the_files_of_an_interrupted_run(outcry: Outcry, node: Path) -> None:
    node.unlink()
    done = outcry("init", "--name", "alice", "--dir", "alice", "--light")
    assert "E467" in done.err
    assert "if an earlier run was interrupted, move keys.json away" in done.err


def test_init_refuses_one_port_for_peers_and_the_api(outcry: Outcry) -> None:
    done = outcry("init", "--name", "x", "--p2p", "0.0.0.0:4001", "--api", "127.0.0.1:4001")
    assert (done.code, "different ports" in done.err) == (2, True)


def test_init_never_overwrites(outcry: Outcry, node: Path) -> None:
    before = node.read_bytes()
    done = outcry("init", "--name", "bob", "--dir", "alice", "--light")
    assert done.code == 1
    assert done.err.startswith("error E467: ")
    assert node.read_bytes() == before


def test_a_sound_node_has_only_its_surroundings_to_complain_about(
    outcry: Outcry, node: Path
) -> None:
    told = examine(outcry, node)
    for check in ("config", "genesis", "keystore", "disk", "p2p port", "api port"):
        assert states(told, check) <= {"ok", "warn"}, told
    assert states(told, "sign-in") == {"ok"}
    assert states(told, "journal") == {"warn"}  # there is none before the first start
    assert states(told, "evm") == {"fail"}  # nobody listens there
    assert all(item["advice"] for item in told["checks"] if item["state"] != "ok")


def test_text_says_the_same(outcry: Outcry, node: Path) -> None:
    done = outcry("doctor", "--config", str(node))
    assert done.code == 1
    assert "fail  evm" in done.out
    assert "check that the endpoint runs" in done.out


def test_a_disk_without_room_for_the_files_of_others_is_found(outcry: Outcry, node: Path) -> None:
    text = node.read_text()
    assert "pinned_gb" not in text
    large = "[storage]\npinned_gb = 1000000"
    node.write_text(text.replace("[storage]", large) if "[storage]" in text else text + large)
    (found,) = [item for item in examine(outcry, node)["checks"] if item["check"] == "disk"]
    assert found["state"] == "warn"
    assert "may take 1000000" in found["what"]


def test_a_wrong_passphrase_is_found(
    outcry: Outcry, node: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "other")
    told = examine(outcry, node)
    assert states(told, "keystore") == {"fail"}


def test_another_validators_keystore_is_found(outcry: Outcry, node: Path) -> None:
    (node.parent / "keys.json").unlink()
    (node.parent / "node.toml").rename(node.parent / "kept.toml")
    assert outcry("init", "--name", "bob", "--dir", "alice", "--light").code == 0
    told = examine(outcry, node.parent / "kept.toml")
    assert states(told, "keystore") == {"fail"}


def test_a_keystore_that_others_may_read_is_found(outcry: Outcry, node: Path) -> None:
    (node.parent / "keys.json").chmod(0o644)
    assert states(examine(outcry, node), "keystore") == {"warn"}


@pytest.mark.long
def test_a_port_in_use_is_a_failure_unless_the_node_runs(outcry: Outcry, node: Path) -> None:
    with socket.create_server(split_listen(load_config(node).api.listen)):
        stopped = examine(outcry, node)
        with closing(journal_of(node)):
            running = examine(outcry, node)
    assert (states(stopped, "api port"), states(stopped, "p2p port")) == ({"fail"}, {"ok"})
    assert (states(running, "api port"), states(running, "p2p port")) == ({"ok"}, {"warn"})
    assert states(running, "journal") == {"ok"}


def journal_of(node: Path, *, watch: bool = False) -> Journal:
    """The opened journal of a validator."""
    config = load_config(node)
    genesis = document.parse(
        NetworkGenesis, msgspec.json.decode(config.path("genesis.json").read_bytes())
    )
    public = load_keys(config.path("keys.json"), "secret").signing().public
    config.path("data").mkdir(exist_ok=True)
    path = config.path("data") / "journal.db"
    return Journal.open(path, public, genesis.network_id(), once=ONCE_KINDS, watch=watch)


def test_a_journal_is_opened_and_compared(outcry: Outcry, node: Path) -> None:
    journal_of(node).close()
    assert states(examine(outcry, node), "journal") == {"ok"}


def test_a_journal_that_watches_is_said_to(outcry: Outcry, node: Path) -> None:
    journal_of(node, watch=True).close()
    told = examine(outcry, node)
    assert states(told, "journal") == {"warn"}
    assert "signs nothing until the next epoch begins" in json.dumps(told)


def test_a_sealed_journal_is_a_failure_with_a_way_on(outcry: Outcry, node: Path) -> None:
    journal_of(node).close()
    done = outcry("journal", "export", "--config", str(node), "--output", "alice.moved")
    assert done.code == 0, done.err
    told = examine(outcry, node)
    assert states(told, "journal") == {"fail"}
    assert "E616" in json.dumps(told)


def test_a_journal_of_another_key_is_found(outcry: Outcry, node: Path) -> None:
    config = load_config(node)
    config.path("data").mkdir()
    path = config.path("data") / "journal.db"
    Journal.open(path, bytes(32), bytes(32), once=ONCE_KINDS).close()
    assert states(examine(outcry, node), "journal") == {"fail"}


@pytest.fixture
def gateway(network: SingleNode, outcry: Outcry, tmp_path: Path) -> Iterator[Path]:
    """The configuration of a gateway, and of its process, of a network that runs."""
    ports = [f"127.0.0.1:{reserve_port()}" for _ in range(2)]
    words = ["--name", "gate", "--role", "gateway", "--dir", "gate", "--light"]
    done = outcry("init", *words, "--evm", network.bank.url, "--p2p", ports[0], "--api", ports[1])
    assert done.code == 0, done.err
    (tmp_path / "gate" / "genesis.json").write_bytes(
        network.config.with_name("genesis.json").read_bytes()
    )
    config = tmp_path / "gate" / "node.toml"
    log = tmp_path / "gate.log"
    with log.open("wb") as output:
        process = subprocess.Popen(
            [sys.executable, "-m", "outcry.node", str(config)],
            cwd=ROOT,
            env={**os.environ, "OUTCRY_PASSPHRASE": "secret"},
            stdout=output,
            stderr=subprocess.STDOUT,
        )
    try:
        deadline = time.monotonic() + START_S_MAX
        while b'"ready"' not in log.read_bytes():
            assert process.poll() is None, log.read_text()
            assert time.monotonic() < deadline, log.read_text()
            time.sleep(0.05)
        yield config
    finally:
        process.terminate()
        process.wait(START_S_MAX)


@pytest.mark.parametrize(
    ("reply", "state", "summary"),
    [(GREETING, "ok", "1 of 3"), (b"HTTP/1.1 400 Bad Request\r\n", "fail", "not of its API")],
    ids=["libp2p", "http"],
)
def test_peers_are_dialled(outcry: Outcry, node: Path, reply, state, summary) -> None:
    def answer():
        with peer.accept()[0] as connection:
            connection.recv(100)
            connection.sendall(reply)

    with socket.create_server(("127.0.0.1", 0)) as peer, socket.socket() as away:
        threading.Thread(target=answer, daemon=True).start()
        away.bind(("127.0.0.1", 0))
        ports = peer.getsockname()[1], away.getsockname()[1], 65_536
        addresses = [f"/ip4/127.0.0.1/tcp/{port}/p2p/x" for port in ports]
        text = node.read_text()
        node.write_text(text.replace("bootstrap = []", f"bootstrap = {addresses}"))
        told = examine(outcry, node)
        assert states(told, "peers") == {state, "warn"}
        for words in summary, "does not answer", "has a port above 65535":
            assert words in json.dumps(told)
        node.write_text(text.replace("bootstrap = []", 'bootstrap = ["nonsense"]'))
        done = outcry("doctor", "--config", str(node))
    assert "p2p.bootstrap[0] has to be the address of a node" in done.err


def test_an_ipfs_daemon_is_tried_out(outcry: Outcry, node: Path) -> None:
    assert states(examine(outcry, node), "ipfs") == set()
    with RecordedDaemon() as daemon:
        text = node.read_text()
        node.write_text(text.replace('ipfs = "embedded"', f'ipfs = "{daemon.url}"'))
        assert states(examine(outcry, node), "ipfs") == {"ok"}
        assert daemon.pins == {}
        daemon.failures = ["ok", "refuse"]
        told = examine(outcry, node)
        assert states(told, "ipfs") == {"warn"}
        assert "no space left on device" in json.dumps(told)
    assert states(examine(outcry, node), "ipfs") == {"warn"}


def test_a_broken_configuration_is_a_refusal(outcry: Outcry, tmp_path: Path) -> None:
    (tmp_path / "bad.toml").write_text("[node")
    done = outcry("doctor", "--config", "bad.toml")
    assert done.code == 1
    assert done.err.startswith("error E430: ")


@pytest.mark.process
def test_node_and_wallet_take_their_passphrase_from_a_file(
    outcry_process: Outcry, node: Path, tmp_path: Path
) -> None:
    file = tmp_path / "passphrase"
    file.write_text("secret\n")
    index = load_config(node).index_path
    index.parent.mkdir(exist_ok=True)
    index.write_text("stops the node once its keys are open")
    words = ("node", "run", "--config", str(node))
    assert "error E621: " in outcry_process(*words, OUTCRY_PASSPHRASE_FILE=str(file)).err
    done = outcry_process(*words)
    assert done.code == Exit.WRONG_USE
    assert "error E011: " in done.err
    assert "next: set OUTCRY_PASSPHRASE, or OUTCRY_PASSPHRASE_FILE" in done.err
    file.write_text("another\n")
    made = outcry_process("wallet", "new", "--light", OUTCRY_PASSPHRASE_FILE=str(file))
    assert made.code == 0
    assert "every user of this machine can read the passphrase" in made.err
    assert Wallet.load(tmp_path / "outcry-wallet.json", "another").account


def test_doctor_notices_a_chain_that_metamask_refuses(outcry: Outcry, node: Path) -> None:
    node.with_name("directory.toml").write_text('[chain]\nname = "Ours"')
    assert "warn  directory MetaMask refuses" in outcry("doctor", "--config", str(node)).out


@pytest.mark.parametrize(
    ("known", "what", "advice"),
    [
        (KNOWN, f"version {len(KNOWN) + 2} starts with epoch 57", "install a newer release"),
        ((), "this release's rules for version 2 differ", "run the release or commit"),
    ],
    ids=["too old", "other rules"],
)
def test_doctor_notices_unknown_rules(outcry, node, known, what, advice):
    config = load_config(node)
    network = load_genesis(config.path(config.node.genesis)).network_id()
    config.index_path.parent.mkdir(exist_ok=True)
    index = Index.open(config.index_path, network)
    starts = [Start(rules, epoch) for epoch, rules in enumerate(known, 1)]
    index.record_marks([(STARTS_MARK, codec.encode([*starts, Start(b"?" * 32, 57)]))])
    index.close()
    done = outcry("doctor", "--config", str(node))
    assert f"fail  protocol  {what}" in done.out
    assert advice in done.out


@pytest.mark.parametrize(
    ("lines", "state", "said"),
    [
        ("", "ok", "prices from "),
        ('source = "kraken:http://127.0.0.1:1"', "warn", "needs 3 exchanges"),
        ('source = "nasdaq"', "fail", "'nasdaq', which is not a source"),
    ],
)
def test_doctor_looks_at_the_sources_of_prices(
    outcry: Outcry, node: Path, lines: str, state: str, said: str
) -> None:
    node.write_text(f"{node.read_text()}\n[oracle]\n{lines}\n")
    (found,) = [item for item in examine(outcry, node)["checks"] if item["check"] == "oracle"]
    assert found["state"] == state
    assert said in found["what"]


def test_doctor_warns_of_the_terms_of_exchanges(outcry: Outcry, node: Path) -> None:
    node.write_text(f'{node.read_text()}\n[oracle]\nsource = "coinbase:http://127.0.0.1:1"\n')
    (found,) = [item for item in examine(outcry, node)["checks"] if item["check"] == "terms"]
    assert found["state"] == "warn"
    assert "the terms of coinbase" in found["what"]
