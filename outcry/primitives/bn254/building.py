"""Compiles the kernel: all C files in `c/` become one library for each flavour.

The library of `primitives.batching` is built in the same way, from sources of its own.

A library is named by the contents of its sources, so an edit or a checkout never runs an older
one. This imports nothing of Outcry, because the build of a wheel runs it.
"""

import hashlib
import os
import platform
import shlex
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Final, NamedTuple

SOURCES: Final = Path(__file__).resolve().parent / "c"
FOLDER: Final = SOURCES.parent / "__compiled__"  # like __pycache__, it can be deleted at any time

COMPILER_TIMEOUT_S: Final = 600  # longer: the build has failed
MESSAGE_CHARACTERS_MAX: Final = 1_500  # of what the compiler says, the beginning is shown
KEPT_LIBRARIES_MAX: Final = 4  # of a flavour, for those who change between branches

_FLAGS: Final = (
    *("-std=gnu11", "-O2", "-Wall", "-Wextra", "-shared", "-fPIC", "-fvisibility=hidden"),
    *("-fno-tree-vectorize", "-ffp-contract=off", "-fstack-protector-strong"),
    *(["-Wl,-z,defs"] if sys.platform == "linux" else []),
)


class Flavour(NamedTuple):
    """A way to compile the kernel, for processors that have all these `features`.

    With `sources` it is another library, made of the files in that folder.
    """

    name: str
    flags: tuple[str, ...] = ()
    features: frozenset[str] = frozenset()
    sources: Path | None = None


PLAIN: Final = Flavour("plain")
FAST: Final = Flavour(
    "fast",
    # Tuned so, gcc loads constant vectors from memory. Building them each time costs an eighth.
    ("-DKERNEL_FAST", "-mbmi2", "-madx", "-mavx2", "-mfma", "-frounding-math", "-mtune=amdfam10"),
    frozenset({"bmi2", "adx", "avx2", "fma"}),
)
BATCHING: Final = Flavour("batching", sources=SOURCES.parents[1] / "batching" / "c")
_BY_MACHINE: Final[Mapping[str, tuple[Flavour, ...]]] = {"x86_64": (FAST, PLAIN)}


class BuildFailed(Exception):
    """Raised when there is no compiler, it refuses the sources, or the result cannot be written."""


def flavours() -> tuple[Flavour, ...]:
    """Those that can be compiled on this kind of machine, the fastest first."""
    if sys.platform != "linux":  # nothing else tells what the processor has
        return (PLAIN,)
    return _BY_MACHINE.get(platform.machine(), (PLAIN,))


def path_of(flavour: Flavour, folder: Path = FOLDER) -> Path:
    """Where the library is that the present sources give, if it was built."""
    state = hashlib.sha256(repr((platform.machine(), _FLAGS, flavour.flags)).encode())
    for source in sorted((flavour.sources or SOURCES).rglob("[!.]*.*")):
        content = source.read_bytes()
        state.update(f"{source.name} {len(content)}\n".encode() + content)
    return folder / f"{flavour.name}-{state.hexdigest()[:32]}.so"


def build(flavour: Flavour, folder: Path = FOLDER) -> Path:
    """The library of this flavour, compiled now unless it is there. Raises `BuildFailed`.

    If several processes ask at once, one compiles and the others wait for it.
    """
    target = path_of(flavour, folder)
    if target.exists():
        return target
    try:
        import fcntl
    except ImportError:
        raise BuildFailed("it can be compiled on Linux and macOS only") from None
    try:
        folder.mkdir(parents=True, exist_ok=True)
        with (folder / f"{flavour.name}.lock").open("wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not target.exists():
                unfinished = folder / f"{flavour.name}.unfinished"
                _compile(flavour, unfinished)
                unfinished.replace(target)
                _remove_old(flavour, folder)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise BuildFailed(str(error)) from error
    return target


def _compile(flavour: Flavour, target: Path) -> None:
    compiler = shlex.split(os.environ.get("CC") or "cc")
    sources = sorted((flavour.sources or SOURCES).glob("[!.]*.c"))
    done = subprocess.run(
        [*compiler, *_FLAGS, *flavour.flags, "-o", target, *sources],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        timeout=COMPILER_TIMEOUT_S,
        check=False,
    )
    if done.returncode:
        raise BuildFailed(done.stderr[:MESSAGE_CHARACTERS_MAX].strip() or f"{compiler[0]} failed")
    with target.open("rb") as written:
        os.fsync(written.fileno())


def _remove_old(flavour: Flavour, folder: Path) -> None:
    by_age = sorted(folder.glob(f"{flavour.name}-*.so"), key=lambda path: path.stat().st_mtime)
    for old in by_age[:-KEPT_LIBRARIES_MAX]:
        old.unlink()
