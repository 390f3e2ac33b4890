"""The kernel in C, loaded at its first use in the fastest flavour that this processor runs.

    total = bytearray(64)
    on_curve = kernel.call("g1_sum", total, points, len(points) // 64)

`make setup` and wheels bring it compiled. If it is missing all the same, it is compiled now. All
flavours compute the same; with OUTCRY_KERNEL=plain in the environment the one in plain C is used.
"""

import ctypes
import os
from functools import cache
from mmap import mmap
from pathlib import Path
from typing import Final

from outcry.primitives.bn254 import building
from outcry.primitives.bn254.building import Flavour
from outcry.primitives.faults import LocalFault

SWITCH: Final = "OUTCRY_KERNEL"
_PROCESSORS: Final = Path("/proc/cpuinfo")

Argument = int | bytes | bytearray | mmap


class KernelMissing(LocalFault, code="E030"):
    """The C extension for private payments is not compiled, and cannot be compiled here."""

    advice = (
        "install a C compiler (apt install gcc libc6-dev), then install Outcry again, "
        "on Windows inside WSL"
    )


def flavour() -> Flavour:
    """The one that this process uses."""
    if os.environ.get(SWITCH, "").strip().lower() == building.PLAIN.name:
        return building.PLAIN
    features = _features()
    return next(each for each in building.flavours() if each.features <= features)


@cache
def library() -> ctypes.CDLL:
    """The kernel. Raises `KernelMissing`."""
    try:
        return ctypes.CDLL(str(building.build(flavour())))
    except (building.BuildFailed, OSError) as error:
        message = f"the kernel for private payments is missing, and building it failed: {error}"
        raise KernelMissing(f"{message}; {KernelMissing.advice}") from error


def call(name: str, *arguments: Argument) -> int:
    """Call a function of the kernel, while other threads go on. Sizes are the caller's to check.

    It gets a number as `size_t`, `bytes` to read, and other memory to write into.
    """
    return int(getattr(library(), name)(*map(_for_c, arguments)))


def _for_c(argument: Argument) -> object:
    if isinstance(argument, int):
        return ctypes.c_size_t(argument)
    if isinstance(argument, bytearray | mmap):
        return (ctypes.c_char * len(argument)).from_buffer(argument)
    return argument


def _features() -> set[str]:
    """What the processor has and the system lets programs use; nothing if it does not say."""
    try:
        with _PROCESSORS.open(encoding="utf-8") as lines:
            return set(next((line for line in lines if line.startswith("flags")), "").split())
    except OSError:
        return set()
