"""Runs a node whose predecessor has a late clock. A file holds the milliseconds that it is late.

    python -P late_predecessor.py FILE python -m outcry.node CONFIG

This program runs three times under one process id: it starts the predecessor, it is the
predecessor's node, and after the handover it is this release's node, with the machine's clock.
"""

import mmap
import os
import runpy
import sys
import time


def set_clock_back(path: str) -> None:
    with open(path, "r+b") as file:
        late_ms = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
    real_ns = time.time_ns
    time.time_ns = lambda: real_ns() - late_ms[0] * 10**6


if __name__ == "__main__":
    if os.environ.get("OUTCRY_SUCCESSOR"):
        set_clock_back(sys.argv[1])
    elif not os.environ.get("OUTCRY_HANDED_OVER"):
        from outcry.node.upgrade.predecessor import run_predecessor

        run_predecessor(["-P", *sys.argv])
    sys.argv = sys.argv[sys.argv.index("-m") + 1 :]
    runpy.run_module(sys.argv[0], run_name="__main__", alter_sys=True)
