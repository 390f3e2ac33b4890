"""Compiles the kernel of `primitives.bn254` to WebAssembly; `scripts/page` runs this.

The compiler is the Clang of one version of ziglang, and no library is linked: so the same sources
give the same bytes on every machine. Poseidon's tables are appended as custom sections.
"""

import hashlib
import subprocess
import sys
from importlib.metadata import distributions
from pathlib import Path
from tempfile import TemporaryDirectory

ZIG_VERSION = "0.17.1"
STEP_TIMEOUT_S = 300
STACK_BYTES = 1 << 20  # it lies first, so a deeper one traps

ROOT = Path(__file__).resolve().parent.parent
PACKAGE = ROOT / "outcry" / "primitives" / "bn254"
TARGET = ROOT / "web" / "protocol" / "src" / "proving" / "built" / "kernel.wasm"
STAMP = TARGET.with_name(".made-from")
COMPILE = (
    *("clang", "--target=wasm32", "-mcpu=mvp", "-mbulk-memory", "-msign-ext", "-ffreestanding"),
    *("-nostdinc", "-std=gnu11", "-O2", "-fvisibility=hidden", "-c"),
)
LINK = (
    *("wasm-ld", "--no-entry", "--export-dynamic", "--strip-all", "--stack-first"),
    f"-zstack-size={STACK_BYTES}",
)


def fingerprint() -> str:
    """The hash of all that the module is made from."""
    state = hashlib.sha256(Path(__file__).read_bytes())
    for path in sorted([*PACKAGE.glob("*.py"), *PACKAGE.glob("c/**/[!.]*.*")]):
        state.update(bytes(path.relative_to(PACKAGE)) + b"\0" + path.read_bytes())
    return state.hexdigest()


def zig_folder() -> Path:
    """Where the compiler is installed: beside this Python, or in the checkout's environment."""
    places = [*sys.path, *map(str, ROOT.glob(".venv/lib/*/site-packages"))]
    for found in distributions(name="ziglang", path=places):
        if found.version == ZIG_VERSION:
            return Path(str(found.locate_file("ziglang")))
    sys.exit(f"the package ziglang {ZIG_VERSION} is not installed\n  next: make setup")


def compiled() -> bytes:
    """The module without tables."""
    zig, sources = zig_folder(), sorted(PACKAGE.glob("c/**/[!.]*.c"))
    with TemporaryDirectory() as folder:
        for step in (
            [*COMPILE, f"-isystem{zig}/lib/include", *map(str, sources)],
            [*LINK, "-o", TARGET.name, *(f"{source.stem}.o" for source in sources)],
        ):
            subprocess.run([zig / "zig", *step], cwd=folder, timeout=STEP_TIMEOUT_S, check=True)
        return Path(folder, TARGET.name).read_bytes()


def tables() -> bytes:
    """A section for each width of Poseidon: the number of partial rounds, then the table."""
    sys.path.insert(0, str(ROOT))
    from outcry.primitives.bn254.grain import PARTIAL_ROUNDS
    from outcry.primitives.bn254.poseidon import table_words

    return b"".join(
        b"\0" + sized(sized(b"poseidon%d" % width) + bytes([rounds]) + table_words(width))
        for width, rounds in PARTIAL_ROUNDS.items()
    )


def sized(content: bytes) -> bytes:
    """The content behind its length, in three bytes of LEB128."""
    size = len(content)
    return bytes([size & 0x7F | 0x80, size >> 7 & 0x7F | 0x80, size >> 14]) + content


if __name__ == "__main__":
    made_from = fingerprint()
    if not (TARGET.exists() and STAMP.exists() and STAMP.read_text() == made_from):
        TARGET.parent.mkdir(exist_ok=True)
        STAMP.unlink(missing_ok=True)
        TARGET.write_bytes(compiled() + tables())
        STAMP.write_text(made_from)
