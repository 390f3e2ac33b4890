"""An operator whose wallet is on another machine than the keys of the node."""

import json
import shutil
from contextlib import chdir
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from outcry.features.staking.cli import request_file, shared
from outcry.node.keys import create_keys, load_keys, save_keys
from tests.cli.operating import test_validating
from tests.cli.operating.test_validating import make, sign_for, wallet
from tests.client.terms.conftest import altering
from tests.lying.proxy import LyingNode
from tests.node.api.api_world import STAKE_MIN, Trader

network, told = test_validating.network, test_validating.told
OWNER, STRANGER, FOUNDER = 31, 32, 50
JOIN = ("validator", "join", "--request", "join.json", "--stake", "2000")


def request(told, kind, *words, owner=OWNER, code=0):
    """Write a request on the node's machine, which is the folder `cora`, and fetch it."""
    operator = "0x" + Trader(owner).address.hex()
    with chdir("cora"):
        words = ("--config", "node.toml", "--operator", operator, "--json", *words)
        written = told("validator", f"request-{kind}", *words, code=code)
    if not code:
        shutil.move(f"cora/{written['file']}", written["file"])
    return written


@pytest.fixture
def unsent(told, network):
    """A request to join for the wallet `STRANGER`."""
    make(told, network, "cora")
    request(told, "join", "--elsewhere", owner=STRANGER)
    return Path("join.json")


@pytest.mark.long
def test_a_validator_joins_rotates_and_leaves_with_a_cold_wallet(told, network, monkeypatch):
    def cold(*words, code=0):
        """Run a command while the node's files are away, and remove the wallet afterwards."""
        Path("cora").rename("away")
        done = told(*words, "--wallet", wallet(OWNER), code=code)
        Path(wallet(OWNER)).unlink()
        Path("away").rename("cora")
        return done

    monkeypatch.setattr(shared, "FOLLOW_PAUSE_S", 0.05)
    make(told, network, "cora")
    sign_for(network, Path("cora/keys.json"))
    network.fund(Trader(OWNER), 3 * STAKE_MIN)
    written = request(told, "join", "--elsewhere", "--address", "/ip4/127.0.0.1/tcp/4078")
    joined = cold(*JOIN, "--wait", "--yes")
    assert written["fingerprint"] in joined.err
    assert joined.out.endswith(": voting\n")

    request(told, "rotation", "--light", "--output", "lost.json")
    Path("cora/keys.next.json").unlink()
    written = request(told, "rotation", "--light")
    assert request(told, "rotation")["consensus"] == written["consensus"]
    sign_for(network, Path("cora/keys.next.json"))
    rotate = ("validator", "rotate-keys", "--yes", "--json", "--request")
    cold(*rotate, "rotation.json", "--wait")
    keys = told("validator", "status", "cora", "--json")["keys"]
    assert keys["consensus"] == written["consensus"]
    assert keys["address"] == f"/ip4/127.0.0.1/tcp/4078/p2p/{keys['peer_id']}"
    assert cold(*rotate, "rotation.json")["state"] == "registered before"
    assert "E724: other keys were registered" in cold(*rotate, "lost.json", code=1).err

    assert "staked 1 more" in cold("validator", "top-up", "1").out
    assert "is leaving" in cold("validator", "leave").out


def test_keys_can_be_rotated_if_a_remote_signer_has_the_evm_key(told, network):
    config, account = Path(make(told, network, "cora")), "0x" + "12" * 20
    save_keys(Path("cora/keys.json"), replace(create_keys(), evm=b""), "secret", scrypt_n=1 << 12)
    signer = f'[evm]\nsigner = "http://127.0.0.1:1"\naddress = "{account}"'
    config.write_text(config.read_text().replace("[evm]", signer))
    assert request(told, "rotation", "--light", owner=FOUNDER)["evm"] == account


@pytest.mark.parametrize(("is_ready", "kept"), [(True, 4078), (False, 4079)])
def test_a_rotation_keeps_the_address_that_its_own_node_tells(
    told, network, monkeypatch, is_ready, kept
):
    """Only while that node is not ready does another node's word count, and then it is shown."""

    def telling(port, **status):
        def move(found):
            found.update(next_keys=None)
            found["keys"]["address"] = f"/ip4/127.0.0.1/tcp/{port}"

        moved = altering(Trader(FOUNDER).address.hex(), move)
        named = altering("/v1/status", lambda found: found.update(status))
        upstream = SimpleNamespace(url=network.url, genesis=network.network)
        return LyingNode(upstream, lambda one: moved(one) or named(one))

    config = Path(make(told, network, "cora"))
    with (
        telling(4078, name="cora", role="validator", ready=is_ready) as own,
        telling(4079) as other,
    ):
        listen = own.url.removeprefix("http://")
        config.write_text(config.read_text().replace("127.0.0.1:8001", listen))
        monkeypatch.setenv("OUTCRY_NODE", other.url)
        operator = "0x" + Trader(FOUNDER).address.hex()
        words = "--config", str(config), "--operator", operator, "--light"
        done = told("validator", "request-rotation", *words)
    address = request_file.Request.load(Path("rotation.json")).keys.address
    assert address.startswith(f"/ip4/127.0.0.1/tcp/{kept}/")
    assert ("keeping the address /ip4/127.0.0.1/tcp/4079" in done.err) is not is_ready


def test_a_request_holds_no_secret(unsent):
    keys, text = load_keys(Path("cora/keys.json"), "secret"), unsent.read_text()
    assert keys.signing().public.hex() in text
    for secret in (keys.consensus, keys.network, keys.sealing, keys.anchor, keys.evm):
        assert secret.hex() not in text


@pytest.mark.usefixtures("unsent")
def test_a_request_is_submitted_only_after_a_confirmation(told):
    assert "add --yes" in told(*JOIN, "--wallet", wallet(STRANGER), code=2).err


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_request_survives_an_editor_on_windows(unsent, encoding):
    before = request_file.Request.load(unsent)
    unsent.write_text(unsent.read_text(), encoding=encoding, newline="\r\n")
    assert request_file.Request.load(unsent) == before


def test_an_altered_request_is_refused(told, unsent):
    fields, other = json.loads(unsent.read_text()), "0x" + "12" * 20
    for text, reason in [
        (json.dumps(fields | {"operator": other}), "did not sign"),
        (json.dumps(fields | {"keys": fields["keys"] | {"evm": other}}), "did not sign"),
        (json.dumps(fields | {"time_ms": "soon"}), "time_ms"),
        (json.dumps(fields | {"format": "outcry/validator-request/2"}), "newer Outcry"),
        (json.dumps(fields)[:-20], "truncated"),
        (Path("cora/keys.json").read_text(), "is not a validator's request"),
    ]:
        unsent.write_text(text)
        refused = told(*JOIN, code=1).err
        assert "error E722" in refused
        assert reason in refused


def test_a_request_is_for_one_operator_one_command_and_one_network(told, unsent):
    mine, account = ("--wallet", wallet(STRANGER)), Trader(STRANGER).address
    refused = told(*JOIN, "--wallet", wallet(OWNER), code=1).err
    assert "E723: the request is for the operator" in refused
    refused = told("validator", "rotate-keys", "--request", "join.json", *mine, code=1).err
    assert "next: submit it with outcry validator join" in refused
    keys = create_keys().prove(bytes(32), account, "cora", "")
    request_file.Request(bytes(32), account, 0, None, keys).save(unsent)
    assert "E723: the request is for the network" in told(*JOIN, *mine, code=1).err


def test_a_request_expires(told, unsent):
    fields = json.loads(unsent.read_text())
    unsent.write_text(json.dumps(fields | {"time_ms": fields["time_ms"] - 25 * 3_600_000}))
    assert "E724" in told(*JOIN, "--wallet", wallet(STRANGER), code=1).err


@pytest.mark.usefixtures("unsent")
def test_a_request_never_overwrites_another_kind_of_file(told):
    assert "E467" in request(told, "join", "--elsewhere", "--output", "keys.json", code=1).err
    assert load_keys(Path("cora/keys.json"), "secret")


@pytest.mark.parametrize("words", [("--config", "node.toml"), ("--address", "x"), ("--elsewhere",)])
def test_options_for_the_nodes_machine_do_not_go_with_a_request(told, words):
    assert words[0] in told(*JOIN, *words, code=2).err
