"""The committed artifacts are what the sources compile to."""

from pathlib import Path

import pytest

from outcry.evm.multicall import reader_code
from outcry.routing.chain import to_hex
from outcry.routing.contracts.artifacts import bytecode
from outcry.routing.contracts.deployment import create2_address
from outcry.settlement.compile import compiler_output

ROOT = Path(__file__).parents[3]
FOLDER = ROOT / "outcry" / "routing" / "contracts"
NAMES = sorted(source.stem for source in FOLDER.glob("[A-Z]*.vy"))


@pytest.mark.long
@pytest.mark.parametrize("name", NAMES)
def test_an_artifact_is_its_source_compiled(name):
    output = compiler_output(FOLDER / f"{name}.vy", "bytecode", "bytecode_runtime")
    assert [*map(to_hex, bytecode(name))] == [*output.values()], "run scripts/routing_contracts.py"


@pytest.mark.long
def test_the_code_for_many_reads_is_its_source_compiled():
    output = compiler_output(ROOT / "outcry" / "evm" / "Multicall.vy", "bytecode_runtime")
    assert [reader_code()] == [*output.values()], "run scripts/routing_contracts.py"


def test_every_artifact_has_a_source():
    assert sorted(file.stem for file in (FOLDER / "artifacts").iterdir()) == NAMES


@pytest.mark.parametrize("name", ["Aggregator", "LimitOrders"])
def test_a_shared_contract_keeps_the_address_in_the_manual(name):
    page = (ROOT / "docs" / "internals" / "routing" / "contracts.md").read_text()
    assert to_hex(create2_address(bytecode(name).creation)) in page.lower()
