"""The committed artifacts are what the sources compile to."""

from hashlib import sha256

import pytest

from outcry.settlement import artifacts
from outcry.settlement.compile import COMPILER_VERSION, ROOM, STATES, compile_contract, source_of
from outcry.settlement.deploying.preparation import vault_creation
from outcry.settlement.faults import ArtifactUnreadable, CompilerMissing
from tests.sizes import sized

COMPILED = "a58ce7b85c35b1fef7981bababc032acbada7f17e14bd2ff5e020f94e8cba19c"


def test_sources_and_artifacts_are_those_that_were_compared():
    """To compile all takes half a minute."""
    sources = [path for folder in (ROOM, STATES) for path in folder.rglob("*.vy")]
    files = sorted([*sources, *(ROOM / artifacts.DIRECTORY).glob("*.json")])
    digest = sha256(b"".join(path.read_bytes() for path in files)).hexdigest()
    assert digest == COMPILED, "run this file with OUTCRY_TEST_FULL=1, then update COMPILED"


@pytest.mark.parametrize("name", sized(["TokenRegistry"], artifacts.CONTRACTS))
@pytest.mark.long
def test_an_artifact_is_its_source_compiled_byte_for_byte(name):
    compiled = compile_contract(source_of(name))
    committed = (ROOM / artifacts.DIRECTORY / f"{name}.json").read_bytes()
    assert artifacts.encode(compiled) == committed, "run: python -m outcry.settlement.compile"
    assert artifacts.load(name) == compiled


def test_every_contract_of_the_room_has_an_artifact():
    # Files with names in lower case are modules.
    sources = {path.stem for folder in (ROOM, STATES) for path in folder.rglob("[A-Z]*.vy")}
    files = {path.stem for path in (ROOM / artifacts.DIRECTORY).glob("*.json")}
    replaced = {artifacts.FIRST_VAULT, *artifacts.FIRST_STATES.values()}
    assert sources == files - replaced == set(artifacts.CONTRACTS)


def test_the_first_vault_is_that_of_the_first_release():
    code = artifacts.load(artifacts.FIRST_VAULT).bytecode
    released = "4f755177175fa88594d5912a585f7cab1690567a4362503e5fd4e10958b2092f"
    assert sha256(code.encode()).hexdigest() == released


def test_the_first_contracts_of_proven_states_are_the_released_ones():
    names = [name for name in (*artifacts.STATE_CONTRACTS, artifacts.QUORUM) if name != "Paths"]
    code = "".join(artifacts.load(artifacts.FIRST_STATES.get(one, one)).bytecode for one in names)
    released = "4871532100e760aace1d06f5cdd4eb4d3cfaffa444ab2af4cd5b20c54d57184a"
    assert sha256(code.encode()).hexdigest() == released


def test_the_vault_has_every_function_and_event_of_the_first():
    first, second = (artifacts.load(name).abi for name in (artifacts.FIRST_VAULT, "Vault"))
    assert [item["type"] for item in first if item not in second] == ["constructor"]


def test_vault_and_pool_fit_into_one_transaction():
    creation = vault_creation(2, bytes(32), [], [1, 1, 0])
    assert len(creation) < 49_152, "EIP-3860 refuses more"


def test_contracts_fit_into_the_size_that_a_chain_accepts():
    for name in artifacts.CONTRACTS:
        assert len(artifacts.load(name).bytecode) // 2 < 24_576


def test_an_artifact_that_does_not_exist_is_named():
    with pytest.raises(ArtifactUnreadable, match="Nothing is unusable"):
        artifacts.load("Nothing")


@pytest.mark.long
def test_another_compiler_is_refused(monkeypatch):
    monkeypatch.setattr("vyper.__version__", "0.4.2")
    with pytest.raises(CompilerMissing, match=COMPILER_VERSION):
        compile_contract(ROOM / "contracts" / "Vault.vy")
