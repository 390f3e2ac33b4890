"""Taking a validator's keys to other machines from the command line."""

import json
import re
from dataclasses import replace

import pytest
import yaml

from outcry.cli.doctor import checks
from outcry.node.config import load_config
from outcry.node.faults import KeysMismatch
from outcry.node.keys import create_keys, following_keys, load_consensus_key, load_keys
from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.opening import signed_by
from outcry.primitives.secp256k1 import checksum_address
from tests.cli.operating.test_journal import Validator, genesis_of
from tests.node.signing.house import SECRET, Vault, held_port, vote
from tests.settlement.house_signer import House, serving


@pytest.fixture
def keys():
    return create_keys()


@pytest.fixture
def validator(tmp_path, keys):
    return Validator(tmp_path / "eve", keys, genesis_of(keys))


def split(outcry, validator, *words, address="127.0.0.1:9100"):
    config = "--config", str(validator.config)
    return outcry(
        "signer", "split", *config, "--output", "safe", "--address", address, "--light", *words
    )


def test_a_configuration_in_utf_16_gets_its_signer(outcry, validator):
    validator.config.write_text(validator.config.read_text(), "utf-16")
    assert split(outcry, validator).code == 0
    assert load_config(validator.config).signer.address == "127.0.0.1:9100"


def test_the_node_keeps_the_public_half_of_a_key_that_was_split_off(
    outcry, validator, keys, tmp_path
):
    done = split(outcry, validator)
    assert done.code == 0, done.err
    left = load_keys(validator.config.with_name("keys.json"), "secret")
    assert left.consensus == b""
    assert left.public("alice", 1) == keys.public("alice", 1)
    assert (left.network, left.sealing, left.anchor, left.evm) == (
        keys.network,
        keys.sealing,
        keys.anchor,
        keys.evm,
    )
    moved = load_consensus_key(tmp_path / "safe" / "consensus.json", "secret")
    assert moved.public == validator.public
    assert (tmp_path / "safe" / "consensus.json.unused").exists()
    assert load_config(validator.config).signer.address == "127.0.0.1:9100"
    again = split(outcry, validator)
    assert again.code != 0


def test_a_key_is_not_split_off_while_its_node_runs(outcry, validator):
    journal = validator.journal()
    try:
        done = split(outcry, validator)
    finally:
        journal.close()
    assert "E613" in done.err
    assert load_keys(validator.config.with_name("keys.json"), "secret").consensus


def test_the_evm_key_goes_into_a_key_file_for_web3signer(outcry, validator, keys, tmp_path):
    done = split(outcry, validator, "--evm-key", "evm.yaml")
    assert done.code == 0, done.err
    made = yaml.safe_load((tmp_path / "evm.yaml").read_text())
    assert made == {
        "type": "file-raw",
        "keyType": "SECP256K1",
        "privateKey": "0x" + keys.evm.hex(),
    }
    assert load_keys(validator.config.with_name("keys.json"), "secret").evm == b""
    assert checksum_address(keys.evm_address()) in done.err


def test_nobody_signs_by_a_configuration_that_does_not_fit_the_keystore(outcry, validator):
    config = load_config(validator.config)
    keystore = validator.config.with_name("keys.json")
    before = validator.config.read_text()
    validator.config.write_text(before + '[signer]\naddress = "127.0.0.1:9100"\n')
    with (
        pytest.raises(SignerUnusable, match="still holds the consensus secret"),
        signed_by(load_config(validator.config), load_keys(keystore, "secret")),
    ):
        pass
    validator.config.write_text(before)
    assert split(outcry, validator).code == 0
    with (
        pytest.raises(SignerUnusable, match="names no signer"),
        signed_by(config, load_keys(keystore, "secret")),
    ):
        pass


def test_a_key_that_is_elsewhere_is_not_replaced_by_one_that_is_here(outcry, validator):
    assert split(outcry, validator).code == 0
    keystore = validator.config.with_name("keys.json")
    with pytest.raises(KeysMismatch, match="on another machine"):
        following_keys(keystore, load_keys(keystore, "secret"), "secret")


def test_a_signer_says_what_it_signed(outcry, validator, tmp_path):
    vault = Vault(tmp_path, validator_key(validator), validator.network)
    secret = tmp_path / "signer.secret"
    secret.write_text(SECRET.hex())
    secret.chmod(0o600)
    with held_port() as port:
        where = "--address", f"127.0.0.1:{port}", "--secret", str(secret)
        with vault.service(port) as service, vault.remote(service.address) as signer:
            domain, body = vote(1, 1)
            signer.sign_as(domain, validator.network, body)
            told = json.loads(outcry("signer", "status", *where, "--json").out)
            shown = outcry("signer", "status", *where).out
        gone = outcry("signer", "status", *where)
    assert told["signed"] == {"vote": 1}
    assert told["consensus"] == "0x" + validator.public.hex()
    assert re.search(r"^signed +vote 1$", shown, re.MULTILINE)
    assert gone.code == 3
    assert "E321" in gone.err


def test_the_doctor_looks_for_both_signers(outcry, validator, keys, tmp_path):
    """And says what to do about one that is away."""
    vault = Vault(tmp_path, validator_key(validator), validator.network)
    house = House(keys.evm)
    with held_port() as port, serving(house) as url:
        assert split(outcry, validator, address=f"127.0.0.1:{port}").code == 0
        validator.config.with_name("signer.secret").write_text(SECRET.hex())
        lines = f'[evm]\nsigner = "{url}"\naddress = "{checksum_address(keys.evm_address())}"'
        validator.config.write_text(validator.config.read_text().replace("[evm]", lines))
        config = load_config(validator.config)
        left = load_keys(validator.config.with_name("keys.json"), "secret")
        (away,) = checks.check_signer(config, left)
        with vault.service(port):
            (there,) = checks.check_signer(config, left)
        (pays,) = checks.check_web3signer(config)
        house.keys.clear()
        (without,) = checks.check_web3signer(config)
    assert (away.state, there.state, pays.state, without.state) == ("fail", "ok", "ok", "fail")
    assert "E321" in away.what
    assert away.advice == "start it with outcry signer run, or read its log if it runs"


def test_a_validator_registers_with_a_key_that_is_elsewhere(validator, keys, tmp_path):
    vault = Vault(tmp_path, validator_key(validator), validator.network)
    account, address = b"a" * 20, "/dns4/" + "long." * 40 + "example/tcp/4001/p2p/" + keys.peer_id()
    with vault.service() as service, vault.remote(service.address) as signer:
        elsewhere = replace(keys, consensus=b"", signer=signer)
        made = elsewhere.prove(validator.network, account, "alice", address)
    assert made == keys.prove(validator.network, account, "alice", address)


def validator_key(validator):
    return load_keys(validator.config.with_name("keys.json"), "secret").signing()
