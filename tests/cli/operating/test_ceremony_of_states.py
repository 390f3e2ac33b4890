"""`outcry ceremony` for proven states, as outsiders go through it."""

import json
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.features.states.holder.faults import CeremonyUnverified
from outcry.features.states.lib import ceremony as states
from outcry.features.states.lib.keys import keep_key, load_key, statement_of
from outcry.features.states.lib.statements import ExitClaim
from outcry.features.states.lib.verified_keys import is_verified
from outcry.features.states.settlement.connection import EvmConnection, StateCall
from outcry.features.states.settlement.deployment import creation_code
from outcry.features.states.types.keys import StateKeys
from outcry.features.states.types.slots import Target
from outcry.primitives import codec, groth16
from outcry.primitives.secp256k1 import checksum_address
from outcry.privacy.ceremony import Ceremony, files
from outcry.privacy.circuit import Statement
from outcry.privacy.groth16.prover import Prover
from outcry.settlement import dev_key
from outcry.settlement.evm import local_chain
from tests.features.states.world import USD, deployed_world
from tests.privacy.ceremony.tiny import ALICE, BOB, CIRCUITS, EVE
from tests.sizes import sized

pytestmark = pytest.mark.long

FILE, FOLDER = Path("states.ceremony"), Path("states.keys")


def tiny_statement(size):
    """A few rows, with the name and the inputs of the real one."""

    def describe(circuit):
        x = circuit.secret("x")
        circuit.equal("the inputs add up", x * x + size, sum(circuit.inputs))

    return Statement(statement_of(size).name, 3, describe, lambda _claim, x: {"x": x})


@pytest.fixture
def tiny(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(states, "statement_of", tiny_statement)


@pytest.fixture
def ceremony(outcry):
    """Runs a command on `FILE`, in a folder with three wallets."""
    for name, key in (("alice", ALICE), ("bob", BOB), ("eve", EVE)):
        Wallet.from_hex(key.secret.hex()).save(name, "secret", light=True)

    def run(command, *words, code=0):
        done = outcry("ceremony", command, str(FILE), *map(str, words))
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in words else done

    return run


def finished(ceremony, sizes):
    """The keys after both rounds, in which each step has asked for outsiders."""
    joins = [("join", "--wallet", name) for name in ("alice", "bob")]
    for step in (("begin", "--states", sizes), *joins, ("advance",), *joins, ("finish",)):
        assert "empty if only validators or operators contribute" in ceremony(*step).err
        assert FILE.read_bytes().startswith(b"outcry/states/ceremony/1\n")
    return codec.decode(StateKeys, (FOLDER / states.VERIFYING_FILE).read_bytes(), bytes_max=9_999)


def proves(key, name, claim, secrets):
    prover = Prover(load_key(key, FOLDER / name))
    proof = prover.prove(states.statement_of(key.size), claim, secrets)
    return groth16.verify(key.verifying, proof, claim)


def prove_tiny_claims(keys, _folder):
    for key, name in zip(keys.each, ("exit.key", "piece-11.key", "piece-47.key"), strict=True):
        assert proves(key, name, [4, 5, key.size], 3)


def prove_a_block_and_an_exit(keys, folder):
    keep_key(keys.small, FOLDER / "piece-1.key")
    with local_chain(folder / "chain") as url, deployed_world(url, folder, keys) as world:
        account = world.open(world.alice, USD, 1_000)
        order = world.order(world.alice, USD, USD, 10, 10, target=Target.WALLET)
        world.prove(world.commit([*world.inbox(), world.alice.fill(order, 10, 10)]), is_real=True)
        ledger = world.history().ledger
    claim = ExitClaim.of(ledger, account, USD)
    assert claim.units == 990
    assert proves(keys.exit, "exit.key", claim, ledger)


TINY = pytest.param(tiny_statement, "11,47", prove_tiny_claims, id="tiny")
REAL = pytest.param(statement_of, "1", prove_a_block_and_an_exit, id="real")


@pytest.mark.parametrize(("statements", "sizes", "prove"), sized([TINY], [TINY, REAL]))
def test_a_ceremony_ends_in_proofs(ceremony, tmp_path, monkeypatch, statements, sizes, prove):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(states, "statement_of", statements)
    prove(finished(ceremony, sizes), tmp_path)


@pytest.mark.usefixtures("tiny")
def test_the_folder_of_keys_is_verified_against_the_ceremony(ceremony):
    keys = finished(ceremony, "11,47")
    told = ceremony("verify", "--keys", FOLDER, "--json")
    assert (told["states"], told["networks"]) == ("11,47", "any")
    assert (told["hash"][2:], told["exit"][2:]) == (keys.ceremony.hex(), keys.exit.file.hex())

    (FOLDER / "exit.key").unlink()
    assert "E145" in ceremony("verify", "--keys", FOLDER, code=1).err
    assert "outcry state deploy" in ceremony("finish").err
    (FOLDER / "exit.key").write_bytes(b"something else")
    assert "E153" in ceremony("verify", "--keys", FOLDER, code=1).err
    assert "E146" in ceremony("finish", code=1).err


@pytest.mark.usefixtures("tiny")
def test_a_receipt_shows_that_a_contribution_was_dropped(ceremony):
    ceremony("begin", "--states", "11")
    older = FILE.read_bytes()
    receipt = ceremony("join", "--wallet", "alice", "--json")["receipt"]
    ceremony("advance")
    ceremony("verify", "--receipt", receipt)
    FILE.write_bytes(older)
    ceremony("join", "--wallet", "eve")
    assert "E821" in ceremony("verify", "--receipt", receipt, code=1).err
    assert "64 hexadecimal" in ceremony("verify", "--receipt", receipt[:-1], code=2).err


def test_neither_an_option_nor_a_file_has_other_sizes_compiled(ceremony, monkeypatch):
    monkeypatch.setattr("outcry.features.states.cli.ceremony._circuits", lambda: CIRCUITS)
    for sizes in ("", "47", "1000000"):
        assert "11,47" in ceremony("begin", "--states", sizes, code=2).err
    rows = CIRCUITS["opening"]
    files.create(FILE, Ceremony.begin({"exit": rows, "piece of 1000000": rows}))
    assert "E148" in ceremony("verify", code=1).err
    assert "not a ceremony for proven" in ceremony("verify", "--contract", "", code=2).err


@pytest.mark.usefixtures("tiny")
def test_its_file_has_a_limit_of_its_own(ceremony, monkeypatch):
    ceremony("begin", "--states", "11")
    monkeypatch.setattr(files, "FILE_BYTES_MAX", 100)
    ceremony("status")
    monkeypatch.setattr(files, "STATES_FILE_BYTES_MAX", 100)
    assert "E145" in ceremony("status", code=1).err


@pytest.mark.usefixtures("tiny")
def test_a_contributor_finds_its_contribution_in_deployed_keys(ceremony, outcry, tmp_path):
    finished(ceremony, "11")
    Wallet.from_hex(dev_key(0).hex()).save("deployer", "secret", light=True)
    with local_chain(tmp_path / "chain") as url, EvmConnection([url], dev_key(0)) as chain:
        token = chain.send(StateCall(None, creation_code("TestToken", "X", "X", 18))).contract
        options = f"--keys {FOLDER} --evm {url} --stake-token 0x{token.hex()} --wallet deployer"
        done = outcry("state", "deploy", *options.split(), "--yes", "--json")
        assert done.code == 0, done.err
        address = json.loads(done.out)["contract"]
        asked = "verify", "--contract", address, "--evm", url, "--contributor"
        assert ceremony(*asked, checksum_address(BOB.address), "--json")["contract"] == address
        assert "E152" in ceremony(*asked, checksum_address(EVE.address), code=1).err
        ceremony("join", "--wallet", "eve")
        assert "E822" in ceremony(*asked, checksum_address(BOB.address), code=1).err
    assert "--evm" in ceremony("verify", "--contract", address, code=2).err


@pytest.mark.usefixtures("tiny")
def test_a_first_deposit_needs_the_verified_ceremony(ceremony, outcry, tmp_path):
    keys = finished(ceremony, "11")
    with (
        local_chain(tmp_path / "chain") as url,
        deployed_world(url, tmp_path / "sent", keys) as world,
    ):
        Wallet.from_hex(dev_key(0).hex()).save("trader", "secret", light=True)
        place = "--contract", checksum_address(world.deployment.address()), "--evm", world.url
        options = f"--state {world.state.number} --wallet trader --exit-key {FOLDER}/exit.key"
        deposit = "state", "deposit", "1", "USD", *place, *options.split()
        ceremony("verify", *place, "--contributor", checksum_address(EVE.address), code=1)
        refused = outcry(*deposit)
        assert CeremonyUnverified.code in refused.err
        assert keys.ceremony.hex() in refused.err
        assert world.state.held(USD) == 0
        record = Path(ceremony("verify", *place, "--json")["record"])
        assert not is_verified(replace(keys, large=keys.exit))
        assert (done := outcry(*deposit)).code == 0, done.err
        record.unlink()
        assert outcry(*deposit).code == 0


@pytest.mark.usefixtures("tiny")
def test_deployed_keys_that_only_name_the_ceremony_are_refused(ceremony, monkeypatch):
    keys = finished(ceremony, "11")
    forged = replace(keys, large=replace(keys.large, verifying=keys.exit.verifying))
    monkeypatch.setattr("outcry.features.states.cli.ceremony._deployed_keys", lambda *_: forged)
    assert "E822" in ceremony("verify", "--contract", "0x" + "11" * 20, code=1).err
    assert not is_verified(forged)
