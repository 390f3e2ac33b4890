"""Compiles the contracts: `python -m outcry.settlement.compile` rewrites `settlement/artifacts/`.

Vyper is needed here and in tests only, so it is imported inside. Its output is deterministic
for one version, one EVM version and one source.
"""

import decimal
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import structlog

from outcry.primitives.runtime.durable import replace_file
from outcry.settlement import artifacts
from outcry.settlement.artifacts import Artifact
from outcry.settlement.faults import CompilerMissing

log = structlog.get_logger(__name__)

COMPILER_VERSION = "0.4.3"
EVM_VERSION = "prague"
DECIMAL_DIGITS = 78  # vyper computes constants with as many digits as 2^256 has
ROOM = Path(__file__).parent
STATES = ROOM.parent / "features" / "states" / "settlement"


@contextmanager
def _compiler_precision() -> Iterator[None]:
    """Keep vyper's decimal context to itself: importing it replaces that of the whole thread."""
    with decimal.localcontext(prec=DECIMAL_DIGITS):
        yield


@_compiler_precision()
def compiler_output(source: Path, *formats: str) -> dict[str, Any]:
    """What vyper makes of one `.vy` file, with the modules beside it and those of this package.

    Errors: `CompilerMissing`; vyper's own exceptions for a source that does not compile.
    """
    try:
        import vyper
        from vyper.compiler import compile_code
        from vyper.compiler.input_bundle import FilesystemInputBundle
        from vyper.compiler.settings import Settings
    except ImportError:
        raise CompilerMissing("vyper is not installed") from None
    if vyper.__version__.split("+")[0] != COMPILER_VERSION:
        raise CompilerMissing(f"vyper is {vyper.__version__}, not {COMPILER_VERSION}")
    bundle: Any = FilesystemInputBundle  # untyped
    # A relative path keeps the place of the checkout out of whatever the compiler records.
    output: dict[str, Any] = compile_code(
        source.read_text(encoding="utf-8"),
        contract_path=source.name,
        input_bundle=bundle([ROOM / "contracts", source.parent]),  # the last one goes first
        output_formats=formats,
        settings=Settings(evm_version=EVM_VERSION),
    )
    return output


def compile_contract(source: Path) -> Artifact:
    """The artifact of one `.vy` file. Errors: those of `compiler_output`."""
    output = compiler_output(source, "abi", "bytecode")
    return Artifact(
        contract=source.stem,
        compiler=f"vyper {COMPILER_VERSION}",
        evm_version=EVM_VERSION,
        abi=output["abi"],
        bytecode=output["bytecode"],
    )


def source_of(name: str) -> Path:
    """The `.vy` file of one of this package's contracts."""
    if name in artifacts.THIRD_VAULT:
        return ROOM / "contracts" / "v3" / f"{name}.vy"
    folder = STATES if name in (*artifacts.STATE_CONTRACTS, artifacts.QUORUM) else ROOM
    return folder / "contracts" / f"{name}.vy"


def main(*names: str) -> None:
    """Compile these contracts, or all of the package, and replace their artifacts."""
    for name in names or artifacts.CONTRACTS:
        artifact = compile_contract(source_of(name))
        target = ROOM / artifacts.DIRECTORY / f"{name}.json"
        replace_file(target, artifacts.encode(artifact))
        log.info("contract_compiled", contract=name, code_bytes=len(artifact.bytecode) // 2 - 1)


if __name__ == "__main__":
    main(*sys.argv[1:])
