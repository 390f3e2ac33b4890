"""An operator's life on the command line, over a real API and a network of four validators."""

import json
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import httpx
import pytest
import trio

from outcry.cli.main import EXIT_INTERRUPTED
from outcry.client import Wallet
from outcry.features.staking.cli import requesting, shared
from outcry.features.staking.cli.evidence_file import read_file
from outcry.node.config import load_config
from outcry.node.genesis.document import load_genesis, save_genesis
from outcry.node.keys import load_keys, next_keystore
from tests.genesis import make_genesis
from tests.node.api.api_served import Living, living
from tests.node.api.api_world import STAKE_MIN, Trader, operator
from tests.waiting import wait_until

Outcry = Callable[..., Any]
EVE = 21
STEP_TIMEOUT_S = 60


@pytest.fixture(scope="module")
def network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Living]:
    with living(tmp_path_factory.mktemp("living")) as found:
        yield found


@pytest.fixture
def founders(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Living]:
    """A network that no validator of another test has joined."""
    with living(tmp_path_factory.mktemp("founders")) as found:
        yield found


@pytest.fixture
def told(network: Living, outcry: Outcry, monkeypatch: pytest.MonkeyPatch) -> Outcry:
    """The command with the network in its environment; JSON comes back decoded."""
    monkeypatch.setenv("OUTCRY_NODE", network.url)

    def run(*words: str, code: int = 0) -> Any:
        done = outcry(*words)
        assert done.code == code, done.err + done.out
        assert "Traceback" not in done.err
        return json.loads(done.out) if "--json" in words and not code else done

    return run


@pytest.fixture
def _held_epochs(network: Living, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Epochs pass only while a command waits for them: a status must last until it is read."""
    follow = shared.follow

    def follow_epoch_by_epoch(viewer: Any, who: str, is_there: Any, wish: str) -> Any:
        return follow(viewer, who, lambda one: is_there(one) or network.allow_next_epoch(), wish)

    monkeypatch.setattr(shared, "follow", follow_epoch_by_epoch)
    monkeypatch.setattr(shared, "FOLLOW_PAUSE_S", 0.2)
    with network.holding_epochs():
        yield


def wallet(number: int) -> str:
    """The file of the wallet whose owner is `Trader(number)`."""
    path = Path(f"w{number}.json")
    if not path.exists():
        Wallet.from_hex((bytes([number]) * 32).hex()).save(path, "secret", light=True)
    return str(path)


def make(told: Outcry, network: Living, name: str) -> str:
    """The configuration of a new validator that listens somewhere."""
    words = ["--name", name, "--dir", name, "--light", "--p2p", "127.0.0.1:4077"]
    told("validator", "init", *words, "--network", network.url)
    return f"{name}/node.toml"


def sign_for(network: Living, keystore: Path) -> None:
    """The network's new validator does its duties."""
    key = load_keys(keystore, "secret").signing()
    network.token.run_sync_soon(network.world.add_keys, key)


@contextmanager
def saying(status: dict[str, Any]) -> Iterator[str]:
    """The API of a node that says this of itself; HOST:PORT."""

    class Answer(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(status).encode())

    with HTTPServer(("127.0.0.1", 0), Answer) as server:
        thread = Thread(target=server.serve_forever)
        thread.start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


def test_a_validator_is_made_with_the_genesis_and_the_peers_of_its_network(
    told: Outcry, founders: Living
) -> None:
    done = told(
        *("validator", "init", "--name", "adam", "--dir", "adam", "--light"),
        *("--network", founders.url, "--bootstrap", "/ip4/127.0.0.1/tcp/4009/p2p/12D3KooWpeer"),
    )
    record = json.loads(done.out)
    assert record["name"] == "adam"
    assert "next: outcry node run" in done.err
    config = load_config(Path("adam/node.toml"))
    assert config.node.role == "validator"
    assert config.p2p.bootstrap == ["/ip4/127.0.0.1/tcp/4009/p2p/12D3KooWpeer"]
    genesis = load_genesis(config.path("genesis.json"))
    assert genesis.network_id() == founders.network.network_id()
    again = told(
        *("validator", "init", "--name", "adam", "--dir", "adam", "--light"),
        *("--network", founders.url),
        code=1,
    )
    assert "E467" in again.err


def test_a_genesis_file_is_copied_and_checked(told: Outcry, network: Living) -> None:
    make(told, network, "first")
    words = ["validator", "init", "--name", "second", "--dir", "second", "--light"]
    told(*words, "--genesis", "first/genesis.json", "--bootstrap", "/ip4/9.9.9.9/tcp/1/p2p/Qm")
    assert load_config(Path("second/node.toml")).p2p.bootstrap == ["/ip4/9.9.9.9/tcp/1/p2p/Qm"]
    Path("bad.json").write_text("{}")
    words = ["validator", "init", "--name", "third", "--dir", "third", "--light"]
    assert "E431" in told(*words, "--genesis", "bad.json", code=1).err
    assert not Path("third").exists()
    assert told(*words, "--genesis", "bad.json", "--network", "http://x", code=2)
    assert told(*words, "--bootstrap", 'nonsense"', code=2)


@pytest.mark.long
@pytest.mark.usefixtures("_held_epochs")
def test_an_operators_life(told: Outcry, network: Living) -> None:
    config, mine = make(told, network, "eve"), wallet(EVE)
    sign_for(network, Path("eve/keys.json"))
    words = ["validator", "join", "--config", config, "--wallet", mine, "--elsewhere", "--stake"]
    poor = told(*words, "2000", code=1).err
    assert "error E108: account 0x" in poor
    assert "has never received a deposit" in poor
    network.fund(Trader(EVE), 4 * STAKE_MIN)

    small = told(*words, "800", code=1)
    assert small.err == (
        "error E223: a stake of 800 is too small: a validator needs 1000 ETH at least\n"
        "  next: see how much it needs at present with outcry validator status\n"
    )
    large = told(*words, "5000", code=1)
    assert "error E105: 5000 ETH were to be staked and 4000 ETH are free" in large.err
    assert "next: outcry wallet deposit 1000 ETH, then repeat this" in large.err

    done = told(*words, "2000", "--wait")
    assert "eve is registered with 2000; its status in epoch" in done.out
    assert re.search(r"epoch \d+, \d+ s to go: (candidate|entering)", done.err)
    assert "E222" in told(*words, "2000", code=1).err
    assert "E222" in told(*words, "1500", "--wait", code=1).err
    assert told(*words, "2000", "--wait", "--json")["state"] == "registered before"

    shown = told("validator", "status", "--json")
    eve = next(item for item in shown["in_force"] if item["name"] == "eve")
    assert (eve["status"], eve["stake"]) == ("voting", 2 * STAKE_MIN)
    assert eve["keys"]["address"].startswith("/ip4/127.0.0.1/tcp/4077/p2p/")
    text = told("validator", "status").out
    assert "smallest stake to join: 1000 ETH" in text
    assert re.search(r"eve +│ voting", text)
    assert "voting in epoch" in told("validator", "status", "eve").out

    assert "staked 500 more" in told("validator", "top-up", "500", "--wallet", mine).out
    assert told("validator", "status", "eve", "--json")["stake"] == 25 * STAKE_MIN // 10
    assert "E228" in told("validator", "unjail", "--wallet", mine, code=1).err
    assert told("account", "--wallet", mine, "--json")["staked"] == "2500 ETH"
    assert "2500 ETH staked for its validator" in told("account", "--wallet", mine).out

    left = told("validator", "leave", "--wallet", mine, "--wait")
    assert "you can stop its node now" in left.out
    assert "E227" in told("validator", "leave", "--wallet", mine, code=1).err
    assert told("validator", "status", "eve", "--json")["status"] == "unbonding"


@pytest.mark.long
def test_keys_are_rotated_once_however_often_it_is_asked(told: Outcry, network: Living) -> None:
    config, mine = make(told, network, "rita"), wallet(EVE + 1)
    network.fund(Trader(EVE + 1), 3 * STAKE_MIN)
    sign_for(network, Path("rita/keys.json"))
    words = ["--config", config, "--wallet", mine, "--address", "/ip4/203.0.113.7/tcp/4001"]
    assert "E470" in told("validator", "rotate-keys", *words, code=1).err
    assert not next_keystore(Path("rita/keys.json")).exists()
    told("validator", "join", *words, "--elsewhere", "--stake", "2000", "--wait")
    before = told("validator", "status", "rita", "--json")["keys"]
    words = ["validator", "rotate-keys", "--config", config, "--wallet", mine, "--light"]
    first = told(*words, "--json")
    following = next_keystore(Path("rita/keys.json"))
    assert Path(first["keystore"]).name == following.name == "keys.next.json"
    sign_for(network, following)
    again = told(*words, "--json")
    assert again["consensus"] == first["consensus"] != before["consensus"]
    assert again["state"] == "registered before"
    assert load_keys(following, "secret").evm == load_keys(Path("rita/keys.json"), "secret").evm
    done = told(*words, "--wait", "--json")
    assert done["status"] == "voting"
    after = told("validator", "status", "rita", "--json")["keys"]
    assert after["consensus"] == first["consensus"]
    assert after["address"] == f"/ip4/203.0.113.7/tcp/4001/p2p/{after['peer_id']}"
    moved = told(*words, "--address", "/ip4/203.0.113.8/tcp/4001", "--json")
    assert moved["address"].startswith("/ip4/203.0.113.8/tcp/4001/p2p/")
    assert "registered before" not in moved["state"], "the same keys at another address"
    assert (after["evm"], after["peer_id"] != before["peer_id"]) == (before["evm"], True)
    following.rename("rita/keys.json")
    Path("rita/keys.next.json").write_bytes(Path("rita/keys.json").read_bytes())
    assert "E479" in told(*words, code=1).err


@pytest.mark.exhaustive
@pytest.mark.parametrize("lack", [{"ready": False}, {"height": 0}], ids=str)
def test_a_node_that_has_not_caught_up_is_not_registered(
    told: Outcry, network: Living, lack: dict[str, Any]
) -> None:
    name = f"late-{next(iter(lack))}"
    config, mine = make(told, network, name), wallet(EVE + 5)
    network.fund(Trader(EVE + 5), 3 * STAKE_MIN)
    while network.world.node.exchange.height <= requesting.BEHIND_BLOCKS_MAX:
        network.call(trio.sleep, 0.05)
    status = httpx.get(f"{network.url}/v1/status", trust_env=False).json()
    with saying(status | {"name": name, "role": "validator"} | lack) as listen:
        text = Path(config).read_text()
        Path(config).write_text(text.replace("127.0.0.1:8001", listen))
        words = ["--config", config, "--wallet", mine, "--stake", "2000"]
        assert (
            "error E489: the validator's node is at"
            in told("validator", "join", *words, code=1).err
        )
        words = ["--config", config, "--operator", "0x" + Trader(EVE + 5).address.hex()]
        assert "E489" in told("validator", "request-join", *words, code=1).err
    assert "E480" in told("validator", "request-join", *words, code=1).err
    assert not Path("join.json").exists()


def test_too_small_a_stake_is_refused_before_any_key_is_opened(
    told: Outcry, network: Living
) -> None:
    config = make(told, network, "tiny")
    Path("tiny/keys.json").unlink()
    refused = told("validator", "join", "--config", config, "--stake", "10", code=1).err
    assert "a validator needs 1000 ETH at least" in refused


@pytest.mark.long
def test_a_jailed_validator_sees_why_and_is_released(told: Outcry, network: Living) -> None:
    mine = wallet(50 + 3)
    assert operator(3).address == Wallet.load(mine, "secret").account
    network.tell(silent=(3,))
    wait_until(lambda: told("validator", "status", "v3", "--json")["status"] == "jailed")
    network.tell()
    shown = told("validator", "status", "v3").out
    assert re.search(r"jailed until \d+", shown)
    done = told("validator", "unjail", "--wallet", mine, "--wait")
    assert "requested the release; its status in epoch" in done.out


@pytest.mark.usefixtures("_held_epochs")
def test_scores_are_shown_and_explained(told: Outcry, network: Living) -> None:
    network.tell(silent=(2,))

    def score_with_misses() -> Any:
        score = told("score", "v2", "--json")
        votes = score["duties"][0]
        return score if votes["chances"] > votes["hits"] else network.allow_next_epoch()

    found = wait_until(score_with_misses)
    network.tell()
    text = told("score", "--explain", "v2", "--epoch", str(found["epoch"])).out
    assert "duties, and what their misses cost" in text
    assert "missed duties, with the block that shows each, and its own cost" in text
    assert re.search(r"vote +│ no vote in time +│ +\d+ │ +\d+ │ +-\d", text)
    assert re.search(r"score +[\d.]+% -> [\d.]+%", text)
    assert {"v0", "v1", "v2"} <= {item["name"] for item in told("score", "--json")["scores"]}
    assert "factor of power" in told("score").out
    assert "E470" in told("score", "nobody", code=1).err
    assert "E404" in told("score", "\N{PILE OF POO}/../x", code=1).err
    assert "E401" in told("score", "\N{PILE OF POO}", code=1).err
    assert "E471" in told("score", "v2", "--epoch", str(2**62), code=1).err
    assert told("score", "--explain", code=2)
    assert told("score", "v2", "--epoch", str(2**80), code=2)


def test_a_proof_goes_from_the_chain_into_a_file_and_is_confirmed(
    told: Outcry, network: Living
) -> None:
    async def contradict() -> None:
        await network.world.block(evidence=(network.world.contradiction(1),))

    assert "no contradictions" in told("evidence", "list").out
    assert told("evidence", "export", "--output", "proof.json", code=1)
    network.call(contradict)
    proofs = told("evidence", "list", "--json")["proofs"]
    assert {item["name"] for item in proofs} == {"v1"}
    assert "vote" in told("evidence", "list").out
    chosen = proofs[-1]["id"]
    done = told("evidence", "export", chosen, "--output", "proof.json")
    assert "signed two votes for number 7" in done.out
    assert read_file(Path("proof.json").read_bytes()).height == proofs[-1]["height"]
    assert told("evidence", "export", chosen, "--output", "proof.json", code=2)
    whose = told("evidence", "verify", "proof.json", "--node", network.url, "--json")["whose"]
    assert whose == f"v1, proved in block {proofs[-1]['height']}"
    make(told, network, "nora")
    whose = told("evidence", "verify", "proof.json", "--genesis", "nora/genesis.json")
    assert "the key belongs to v1, a validator of the genesis" in whose.out


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (["validator", "join", "--config", "missing.toml", "--stake", "1"], 1),
        (["validator", "join", "--stake", "1"], 2),
        (["validator", "top-up", "x", "--wallet", "w.json"], 2),
        (["validator", "top-up", "-1", "--wallet", "w.json"], 2),
        (["validator", "status", "nobody"], 1),
        (["validator", "status", "\u202e", "--json"], 1),
        (["validator", "leave", "--wallet", "missing.json"], 2),
        (["validator", "init", "--name", "Bad Name"], 2),
        (["evidence", "export"], 2),
        (["evidence", "list", "--limit", "0"], 2),
        (["evidence", "export", "ffff", "--output", "x.json"], 1),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_nonsense_is_refused_with_a_sentence(told: Outcry, words: list[str], code: int) -> None:
    Wallet(b"\x31" * 32, b"\x32" * 32).save("w.json", "secret", light=True)
    done = told(*words, code=code)
    assert done.err


def test_a_doctor_finds_nothing_wrong_with_a_newcomers_keys(told: Outcry, network: Living) -> None:
    make(told, network, "well")
    found = json.loads(told("doctor", "--config", "well/node.toml", "--json", code=1).out)
    states = {item["check"]: item["state"] for item in found["checks"]}
    assert (states["keystore"], states["evm"]) == ("ok", "fail")


@pytest.mark.long
def test_a_watch_goes_on_until_it_is_interrupted(network: Living, tmp_path: Path) -> None:
    command = [sys.executable, "-m", "outcry.cli.main", "validator", "status", "--follow", "--json"]
    process = subprocess.Popen(
        [*command, "--node", network.url], cwd=tmp_path, stdout=subprocess.PIPE, text=True
    )
    assert process.stdout is not None
    seen = [json.loads(process.stdout.readline())["height"] for _ in range(2)]
    process.send_signal(signal.SIGINT)
    process.communicate(timeout=STEP_TIMEOUT_S)
    assert seen[0] < seen[1]
    assert process.returncode == EXIT_INTERRUPTED


@pytest.mark.long
@pytest.mark.usefixtures("_held_epochs")
def test_who_waits_for_what_does_not_come_is_told_why(
    told: Outcry, network: Living, monkeypatch: pytest.MonkeyPatch
) -> None:
    config, mine = make(told, network, "small"), wallet(EVE + 4)
    network.fund(Trader(EVE + 4), 3 * STAKE_MIN)
    monkeypatch.setattr(shared, "EPOCHS_WAITED_MAX", 0)
    words = ["--config", config, "--wallet", mine, "--elsewhere", "--stake", "2000", "--wait"]
    done = told("validator", "join", *words, code=1)
    assert "error E477: 0 epochs have passed, and the validator is not voting yet: " in done.err
    wait_until(
        lambda: (
            told("validator", "status", "small", "--json")["status"] != "candidate"
            or network.allow_next_epoch()
        )
    )
    monkeypatch.setattr(shared, "STALLED_S_MAX", -1.0)
    done = told("validator", "leave", "--wallet", mine, "--wait", code=1)
    assert (
        "error E477: no new blocks come, and the validator is not out of the set yet: " in done.err
    )


def test_a_gateways_configuration_registers_nothing(told: Outcry, network: Living) -> None:
    config = Path(make(told, network, "gate"))
    config.write_text(config.read_text().replace('role = "validator"', 'role = "gateway"'))
    mine = wallet(EVE + 2)
    words = ["--config", str(config), "--wallet", mine, "--stake", "2000"]
    assert "E478" in told("validator", "join", *words, code=1).err


def test_a_node_of_another_network_is_noticed(told: Outcry, network: Living) -> None:
    config = make(told, network, "lost")
    save_genesis(Path("lost/genesis.json"), make_genesis(1))
    words = ["--config", config, "--wallet", wallet(EVE + 3), "--stake", "2000"]
    assert "E444" in told("validator", "join", *words, code=1).err


def test_wallet_and_node_may_have_different_passphrases(
    told: Outcry, network: Living, monkeypatch: pytest.MonkeyPatch
) -> None:
    config = make(told, network, "two")
    Wallet(b"\x41" * 32, b"\x42" * 32).save("other.json", "another", light=True)
    words = ["validator", "join", "--config", config, "--wallet", "other.json", "--stake", "2000"]
    assert "E011" in told(*words, code=1).err
    monkeypatch.setenv("OUTCRY_WALLET_PASSPHRASE", "another")
    assert "E108" in told(*words, code=1).err


def test_who_knows_the_networks_id_is_shown_no_other(
    told: Outcry, network: Living, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OUTCRY_NETWORK", told("status", "--json")["network"])
    assert told("market", "list", "--json")["markets"]
    monkeypatch.setenv("OUTCRY_NETWORK", "0x" + "11" * 32)
    assert "E444" in told("market", "list", code=1).err
    assert "E444" in told("order", "list", "--wallet", wallet(EVE + 5), code=1).err
    monkeypatch.setenv("OUTCRY_NETWORK", network.url)
    assert "give its 64 hex digits" in told("market", "list", code=2).err
