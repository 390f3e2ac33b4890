"""`outcry ceremony` as operators go through it, on tiny statements."""

import json
from hashlib import sha256
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.features.states.cli import ceremony as commands
from outcry.primitives.secp256k1 import checksum_address
from outcry.privacy.ceremony import files
from outcry.privacy.keys import ProvingKeys
from tests.privacy.ceremony.tiny import ALICE, BOB, CIRCUITS, EVE, second_round

FILE = "pool.ceremony"


@pytest.fixture
def ceremony(outcry, monkeypatch):
    """Runs a command on `FILE`, in a folder with three wallets."""
    monkeypatch.setattr(commands, "_circuits", lambda: CIRCUITS)
    for name, key in (("alice", ALICE), ("bob", BOB), ("eve", EVE)):
        Wallet.from_hex(key.secret.hex()).save(name, "secret", light=True)

    def run(command, *words, code=0):
        done = outcry("ceremony", command, FILE, *words)
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in words else done

    return run


@pytest.mark.long
def test_two_operators_are_led_from_the_beginning_to_the_vote(ceremony):
    assert "outcry ceremony join pool.ceremony" in ceremony("begin").err
    receipt = ceremony("join", "--wallet", "alice", "--json")["receipt"]
    assert "outcry ceremony advance" in ceremony("join", "--wallet", "bob").err
    assert "warning" not in ceremony("advance").err
    ceremony("join", "--wallet", "bob")
    assert "outcry ceremony finish" in ceremony("join", "--wallet", "alice").err
    assert "outcry vote pool pool.keys" in ceremony("finish").err

    alice = checksum_address(ALICE.address)
    told = ceremony("verify", "--keys", "pool.keys", "--contributor", alice.lower(), "--json")
    assert told["contributions"] == ceremony("status", "--json")["contributions"]
    assert told["contributions"][0] == {"round": 1, "account": alice, "receipt": receipt}
    assert told["sha256"] == "0x" + sha256(Path("pool.keys").read_bytes()).hexdigest()
    assert told["hash"] == "0x" + ProvingKeys.load(Path("pool.keys")).ceremony.hex()
    assert told["networks"] == "any"


@pytest.mark.long
def test_one_operator_alone_is_told_what_the_keys_are_worth(ceremony):
    ceremony("begin")
    ceremony("join", "--wallet", "alice")
    assert "development networks only" in ceremony("advance").err
    ceremony("join", "--wallet", "alice")
    done = ceremony("finish", "--keys", "mine.keys")
    assert "networks  development only" in done.out
    assert "begin again" in done.err


@pytest.mark.long
def test_verify_finds_a_changed_byte_and_a_missing_contributor(ceremony):
    files.create(Path(FILE), second_round())
    assert "E152" in ceremony("verify", "--contributor", "0x" + EVE.address.hex(), code=1).err
    content = Path(FILE).read_bytes()
    Path(FILE).write_bytes(content[:-1] + bytes([content[-1] ^ 1]))
    for command in ("verify", "finish"):
        assert "E150" in ceremony(command, code=1).err
    assert not Path("pool.keys").exists()


@pytest.mark.long
def test_a_ceremony_is_for_the_statements_of_this_release(outcry):
    files.create(Path(FILE), second_round())
    assert "E148" in outcry("ceremony", "verify", FILE).err
