"""The memory that instrumented code shares with the test that runs it, also across processes.

A probe sets its byte in `reached`. A mutant is alive while `chosen[0]` has its number.
"""

import mmap
import os

VARIABLE = "PROTECTION_FLAGS"  # names the file; without it, a process keeps its flags to itself
PROBES_MAX = 1 << 17
BYTES = PROBES_MAX + 4


def _memory():
    if not os.path.exists(os.environ.get(VARIABLE, "")):
        return bytearray(BYTES)
    with open(os.environ[VARIABLE], "r+b") as file:
        return mmap.mmap(file.fileno(), BYTES)


_all = memoryview(_memory())
reached, chosen = _all[:PROBES_MAX], _all[PROBES_MAX:].cast("I")
